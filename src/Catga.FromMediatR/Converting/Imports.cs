namespace Catga.FromMediatR.Converting;

/// <summary>Converts the using directives, after all other conversions have said what they need.</summary>
internal static class Imports
{
    internal static void Convert(FileMove move, CompilationUnitSyntax root)
    {
        UsingDirectiveSyntax[] all = [.. root.DescendantNodes(IsAroundUsings).OfType<UsingDirectiveSyntax>()];
        ProjectFacts project = move.Project;
        if (project.Import is { } global && ProjectFacts.IsOfBuild(global.SyntaxTree)
            && move.Imports.Contains("Catga") && IsFirstFile(move))
        {
            move.Leave(root.Members.FirstOrDefault() ?? (SyntaxNode)root, project.ImportsCatga
                ? "The project file imports MediatR with <Using>. Import Catga there instead."
                : "The project file imports MediatR with <Using>. Remove that line.");
        }

        if (project.ImportsCatga || all.Any(each => each.Alias is null && NameOf(each) == "Catga"))
            move.Imports.Remove("Catga");
        else if (move.Imports.Contains("Catga"))
            Qualify(move);

        UsingDirectiveSyntax[] old = Array.FindAll(all, each => each.Alias is null && IsOfMediatR(NameOf(each)));
        if (project.ImportsCatga && Array.Find(old, each => each == project.Import) is { } kept)
        {
            move.Edits.Replace(kept.Name!.Span, "Catga");
            old = [.. old.Except([kept])];
        }

        UsingDirectiveSyntax[] local = Array.FindAll(all, each => each.GlobalKeyword.RawKind == 0);
        foreach (string space in move.Imports)
            Add(move, root, local, space);
        if (local.Length == 0 && move.Imports.Count > 0)
            move.Edits.Before(StartOfCode(root), move.NewLine);

        foreach (UsingDirectiveSyntax directive in old)
            Remove(move, directive, isLast: directive == all[all.Length - 1] && old.Length == all.Length);
    }

    private static bool IsAroundUsings(SyntaxNode node) =>
        node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax;

    private static string NameOf(UsingDirectiveSyntax directive) =>
        directive.NamespaceOrType.ToString().Replace("global::", "");

    private static bool IsOfMediatR(string space) =>
        space is "MediatR" or "MediatR.Pipeline" or "MediatR.NotificationPublishers";

    // One warning is enough for a project, so the first file that names a type of MediatR gets it.
    private static bool IsFirstFile(FileMove move) => move.Model.SyntaxTree == move.Model.Compilation.SyntaxTrees
        .FirstOrDefault(file => !ProjectFacts.IsOfBuild(file) && file.GetRoot().DescendantTokens().Any(token =>
            token.ValueText is "IRequest" or "IRequestHandler" or "INotification" or "ISender" or "IMediator"));

    private static void Qualify(FileMove move)
    {
        foreach ((SimpleNameSyntax name, INamedTypeSymbol type) in move.Project.FindClashes(move.Model))
            move.Edits.Before(name.SpanStart, $"{type.ContainingNamespace.ToDisplayString()}.");
    }

    private static void Add(FileMove move, CompilationUnitSyntax root, UsingDirectiveSyntax[] others, string space)
    {
        bool isSystem = space.StartsWith("System", StringComparison.Ordinal);
        UsingDirectiveSyntax? next = Array.Find(others, each => each.Alias is not null || each.StaticKeyword.RawKind > 0
            || (isSystem == NameOf(each).StartsWith("System", StringComparison.Ordinal)
                ? string.CompareOrdinal(NameOf(each), space) > 0
                : isSystem));
        if (others.Length == 0)
        {
            move.Edits.Before(StartOfCode(root), $"using {space};{move.NewLine}");
            return;
        }

        TextLine line = move.Text.Lines.GetLineFromPosition((next ?? others[others.Length - 1]).SpanStart);
        string indent = move.Break(line.Start).Substring(move.NewLine.Length);
        int position = next is null ? line.EndIncludingLineBreak : line.Start;
        move.Edits.Before(position, $"{indent}using {space};{move.NewLine}");
    }

    // A comment at the top of a file stays there, but that of a type stays with the type.
    private static int StartOfCode(CompilationUnitSyntax root) => root switch
    {
        { AttributeLists: [var attribute, ..] } => attribute.SpanStart,
        { Members: [BaseNamespaceDeclarationSyntax space, ..] } => space.SpanStart,
        { Members: [var member, ..] } => member.FullSpan.Start,
        _ => root.EndOfFileToken.SpanStart,
    };

    private static void Remove(FileMove move, UsingDirectiveSyntax directive, bool isLast)
    {
        TextLine line = move.Text.Lines.GetLineFromPosition(directive.SpanStart);
        if (line.ToString().Trim() != directive.ToString())
        {
            move.Edits.Replace(directive.Span, "");
            return;
        }

        TextLine following = move.Text.Lines.GetLineFromPosition(line.EndIncludingLineBreak);
        bool leavesGap = isLast && move.Imports.Count == 0 && following.Span.IsEmpty;
        move.Edits.Replace(line.Start, (leavesGap ? following : line).EndIncludingLineBreak, "");
    }
}
