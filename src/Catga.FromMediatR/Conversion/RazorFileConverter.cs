using System.Text.RegularExpressions;

namespace Catga.FromMediatR.Conversion;

/// <summary>Applies the changes that were planned for generated code to its .razor or .cshtml file.</summary>
internal static class RazorFileConverter
{
    private static readonly Regex Import = new(
        @"(?<=^[ \t]*@using[ \t]+)(global::)?MediatR(?=;?[ \t]*\r?$)"
            + @"|(?<other>^[ \t]*@using[ \t]+(global::)?MediatR\.(Pipeline|NotificationPublishers);?[ \t]*\r?\n?)",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        TimeSpan.FromSeconds(10));

    /// <summary>Returns the path of the Razor file from which a file was generated; null for any other file.</summary>
    /// <remarks>A component has a second file for its declarations, without a checksum.</remarks>
    internal static string? SourceOf(SyntaxTree file)
    {
        string? path = file.FilePath.EndsWith("_razor.decl.g.cs", StringComparison.Ordinal)
            ? file.GetLineMappings().Select(each => each.MappedSpan).FirstOrDefault(each => each.HasMappedPath
                && !Path.GetFileName(each.Path).Equals("_Imports.razor", StringComparison.OrdinalIgnoreCase)).Path
            : (file.GetRoot().GetFirstDirective() as PragmaChecksumDirectiveTriviaSyntax)?.File.ValueText;
        return Path.GetExtension(path) is ".razor" or ".cshtml" ? path : null;
    }

    internal static SourceText Convert(FileConversion[] files, SourceText source)
    {
        TextEdits edits = new();
        List<(int Position, string Advice)> warnings =
        [
            .. from file in files
               from each in file.ManualSteps
               let position = FindToken(file, source, each.Place.GetFirstToken(includeDirectives: true))
               where position is not null
               select (position.Value, each.Advice),
        ];
        HashSet<TextChange> done = [];
        foreach ((FileConversion file, TextChange change) in
            files.SelectMany(each => each.Edits.ToChanges(), static (file, change) => (file, change)))
        {
            SyntaxToken token = file.Model.SyntaxTree.GetRoot().FindToken(change.Span.Start);
            if (FindToken(file, source, token) is not { } position)
                continue;

            TextSpan span = new(Math.Max(0, change.Span.Start - token.SpanStart + position), change.Span.Length);
            if (span.End > source.Length || source.ToString(span) != file.Text.ToString(change.Span))
                warnings.Add((position, "Convert this code manually."));
            else if (done.Add(new(span, change.NewText!)))
                edits.Replace(span, change.NewText!);
        }

        string newLine = source.ToString().Contains("\r\n") ? "\r\n" : "\n";
        foreach (Match import in Import.Matches(source.ToString()))
            edits.Replace(new TextSpan(import.Index, import.Length), import.Groups["other"].Success ? "" : "Catga");

        // The @page directive must come first.
        int top = source.Lines[0].ToString().StartsWith("@page", StringComparison.Ordinal)
            ? source.Lines[0].EndIncludingLineBreak
            : 0;
        foreach (string space in files.SelectMany(file => file.Imports).Distinct(StringComparer.Ordinal))
            edits.InsertBefore(top, $"@using {space}{newLine}");
        return AppendWarnings(source, edits.ToChanges(), [.. warnings.Distinct()], newLine);
    }

    // Markup cannot contain a #warning, so a code block at the end of the file lists the lines.
    private static SourceText AppendWarnings(
        SourceText source, List<TextChange> changes, List<(int Position, string Advice)> warnings, string newLine)
    {
        SourceText converted = source.WithChanges(changes);
        string[] lines =
        [
            .. from warning in warnings
               let shift = changes.Where(each => each.Span.End <= warning.Position)
                   .Sum(each => each.NewText!.Length - each.Span.Length)
               let line = converted.Lines.IndexOf(Math.Min(warning.Position + shift, converted.Length)) + 1
               where !source.ToString().Contains(warning.Advice)
               select FileConversion.Warning($"Line {line}: {warning.Advice}") + newLine,
        ];
        string block = $"{newLine}@functions {{{newLine}{string.Concat(lines)}}}{newLine}";
        return lines.Length == 0 ? converted : converted.Replace(converted.Length, 0, block);
    }

    // Returns null for a token that the Razor compiler added, or that comes from another file such as _Imports.razor.
    private static int? FindToken(FileConversion file, SourceText source, SyntaxToken token)
    {
        FileLinePositionSpan mapped = file.Model.SyntaxTree.GetMappedLineSpan(token.Span);
        return mapped.HasMappedPath && mapped.Path == SourceOf(file.Model.SyntaxTree)
            && mapped.StartLinePosition.Line < source.Lines.Count
            ? source.Lines[mapped.StartLinePosition.Line].Start + mapped.StartLinePosition.Character
            : null;
    }
}
