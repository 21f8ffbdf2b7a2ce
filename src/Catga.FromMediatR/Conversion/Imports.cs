namespace Catga.FromMediatR.Conversion;

/// <summary>Converts the using directives, after all other conversions have recorded their imports.</summary>
internal static class Imports
{
    internal static void Convert(FileConversion file, CompilationUnitSyntax root)
    {
        UsingDirectiveSyntax[] all = [.. root.DescendantNodes(IsAroundUsings).OfType<UsingDirectiveSyntax>()];
        ProjectFacts project = file.Project;
        if (file.IsRazor)
        {
            // RazorFileConverter changes the directives.
            // One in _Imports.razor also applies to files that do not need it.
            bool isImported = all.Any(each => NameOf(each) is "MediatR" or "Catga");
            if (isImported || file.Imports.Contains("Catga"))
                Qualify(file);
            if (isImported || project.ImportsCatga)
                file.Imports.Remove("Catga");
            return;
        }

        if (project.Import is { } global && ProjectFacts.IsOfBuild(global.SyntaxTree)
            && file.Imports.Contains("Catga") && IsFirstFile(file))
        {
            file.Flag(root.Members.FirstOrDefault() ?? (SyntaxNode)root, project.ImportsCatga
                ? "The project file imports MediatR with <Using>. Import Catga there instead."
                : "The project file imports MediatR with <Using>. Remove that line.");
        }

        if (project.ImportsCatga || all.Any(each => each.Alias is null && NameOf(each) == "Catga"))
            file.Imports.Remove("Catga");
        else if (file.Imports.Contains("Catga"))
            Qualify(file);

        UsingDirectiveSyntax[] old = Array.FindAll(all, each => each.Alias is null && IsOfMediatR(NameOf(each)));
        HashSet<int> added = [];
        if (project.ImportsCatga && old.Contains(project.Import))
            added.Add(Add(file, root, Array.FindAll(all, each => each.GlobalKeyword.RawKind > 0), "Catga"));

        UsingDirectiveSyntax[] local = Array.FindAll(all, each => each.GlobalKeyword.RawKind == 0);
        added.UnionWith(file.Imports.Select(space => Add(file, root, local, space)));
        if (local.Length == 0 && file.Imports.Count > 0)
            file.Edits.InsertBefore(StartOfCode(root), file.NewLine);

        foreach (UsingDirectiveSyntax directive in old)
            Remove(file, directive, old, added);
    }

    // A comment at the top of a file stays there, but that of a type stays with the type.
    internal static int StartOfCode(CompilationUnitSyntax root) => root switch
    {
        { AttributeLists: [var attribute, ..] } => attribute.SpanStart,
        { Members: [BaseNamespaceDeclarationSyntax space, ..] } => space.SpanStart,
        { Members: [var member, ..] } => member.FullSpan.Start + member.GetLeadingTrivia()
            .TakeWhile(trivia => trivia.IsKind(SyntaxKind.EndOfLineTrivia)).Sum(trivia => trivia.Span.Length),
        _ => root.EndOfFileToken.SpanStart,
    };

    private static bool IsAroundUsings(SyntaxNode node) =>
        node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax;

    private static string NameOf(UsingDirectiveSyntax directive) =>
        directive.NamespaceOrType.ToString().Replace("global::", "");

    private static bool IsOfMediatR(string space) =>
        space is "MediatR" or "MediatR.Pipeline" or "MediatR.NotificationPublishers";

    // One warning is enough for a project, so the first file that names a type of MediatR gets it.
    private static bool IsFirstFile(FileConversion file) => file.Model.SyntaxTree == file.Model.Compilation.SyntaxTrees
        .FirstOrDefault(tree => !ProjectFacts.IsOfBuild(tree) && tree.GetRoot().DescendantTokens().Any(token =>
            token.ValueText is "IRequest" or "IRequestHandler" or "INotification" or "ISender" or "IMediator"));

    private static void Qualify(FileConversion file)
    {
        foreach ((SimpleNameSyntax name, INamedTypeSymbol type) in file.Project.FindClashes(file.Model))
            file.Edits.InsertBefore(name.SpanStart, $"{type.ContainingNamespace.ToDisplayString()}.");
    }

    // Returns the position of the new line.
    private static int Add(FileConversion file, CompilationUnitSyntax root, UsingDirectiveSyntax[] others, string space)
    {
        bool isSystem = space.StartsWith("System", StringComparison.Ordinal);
        UsingDirectiveSyntax? next = Array.Find(others, each => each.Alias is not null || each.StaticKeyword.RawKind > 0
            || (isSystem == NameOf(each).StartsWith("System", StringComparison.Ordinal)
                ? string.Compare(NameOf(each), space, StringComparison.OrdinalIgnoreCase) > 0
                : isSystem));
        if (others.Length == 0)
        {
            file.Edits.InsertBefore(StartOfCode(root), $"using {space};{file.NewLine}");
            return StartOfCode(root);
        }

        TextLine line = file.Text.Lines.GetLineFromPosition((next ?? others[others.Length - 1]).SpanStart);
        string indent = file.Break(line.Start).Substring(file.NewLine.Length);
        string global = others[0].GlobalKeyword.RawKind > 0 ? "global " : "";
        int position = next is null ? line.EndIncludingLineBreak : line.Start;
        string end = position == line.End ? file.NewLine : "";
        file.Edits.InsertBefore(position, $"{end}{indent}{global}using {space};{file.NewLine}");
        return position;
    }

    private static void Remove(
        FileConversion file, UsingDirectiveSyntax directive, UsingDirectiveSyntax[] removed, HashSet<int> added)
    {
        TextLineCollection lines = file.Text.Lines;
        TextLine line = lines.GetLineFromPosition(directive.SpanStart);
        if (line.ToString().Trim() != directive.ToString())
        {
            file.Edits.Replace(directive.Span, "");
            return;
        }

        // If a whole group of directives disappears, so does the blank line after it.
        TextLine first = line;
        while (first.LineNumber > 0 && removed.Any(each => lines[first.LineNumber - 1].Span.Contains(each.Span)))
            first = lines[first.LineNumber - 1];
        TextLine following = lines.GetLineFromPosition(line.EndIncludingLineBreak);
        bool leavesGap = following.Span.IsEmpty
            && (first.LineNumber == 0 || lines[first.LineNumber - 1].ToString().Trim() is "" or "{")
            && !added.Any(position => position >= first.Start && position <= following.Start);
        file.Edits.Replace(line.Start, (leavesGap ? following : line).EndIncludingLineBreak, "");
    }
}
