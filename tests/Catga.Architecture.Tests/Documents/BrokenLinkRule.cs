using System.Text.RegularExpressions;
using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Documents;

/// <summary>Checks that every link from a document to a file of the repository has an existing target.</summary>
internal static partial class BrokenLinkRule
{
    internal static IEnumerable<RuleViolation> Check(IEnumerable<SourceFile> documents, Func<string, bool> exists) =>
        from document in documents
        from link in LinksOf(document)
        let target = Resolve(document.Path, link.Target)
        where target is not null && !exists(target)
        select document.Wrong(link.Line, $"the link to {link.Target}", $"There is no {target}");

    /// <summary>Checks that every link to a heading has an existing target.</summary>
    internal static IEnumerable<RuleViolation> CheckHeadings(IReadOnlyCollection<SourceFile> documents)
    {
        Dictionary<string, HashSet<string>> headings = documents.ToDictionary(
            document => document.Path, document => new HashSet<string>(HeadingsOf(document), StringComparer.Ordinal));
        return
            from document in documents
            from link in LinksOf(document)
            where link.Target.Contains('#', StringComparison.Ordinal) && !Scheme().IsMatch(link.Target)
            let page = Resolve(document.Path, link.Target) ?? document.Path
            where headings.TryGetValue(page, out HashSet<string>? known) && !known.Contains(link.Target.Split('#')[1])
            select document.Wrong(link.Line, $"the link to {link.Target}", $"{page} has no such heading");
    }

    /// <summary>Checks that every page that a comment, error message or package refers to exists.</summary>
    internal static IEnumerable<RuleViolation> CheckNames(IEnumerable<SourceFile> files, Func<string, bool> exists) =>
        from file in files
        where file.IsIn("src", "deploy", "templates")
        from line in file.Lines.Index()
        from Match name in PageNames().Matches(line.Item)
        where !exists(name.Value)
        select file.Wrong(line.Index + 1, $"the name {name.Value}", "There is no such page");

    private static IEnumerable<(string Target, int Line)> LinksOf(SourceFile document) =>
        from line in WithoutCode(document)
        from Match link in Links().Matches(InlineCode().Replace(line.Text, ""))
        select (link.Groups["target"].Value, line.Number);

    /// <summary>The names that GitHub gives to headings: lower case, with hyphens and without punctuation.</summary>
    private static IEnumerable<string> HeadingsOf(SourceFile document) =>
        from line in WithoutCode(document)
        where line.Text.StartsWith('#')
        let heading = line.Text.TrimStart('#').Trim().ToLowerInvariant().Replace(' ', '-')
        select string.Concat(heading.Where(letter => char.IsLetterOrDigit(letter) || letter is '-' or '_'));

    // Links in code blocks are examples and are not checked.
    private static IEnumerable<(string Text, int Number)> WithoutCode(SourceFile document)
    {
        bool isCode = false;
        foreach ((int index, string text) in document.Lines.Index())
        {
            bool isFence = text.TrimStart().StartsWith("```", StringComparison.Ordinal);
            isCode ^= isFence;
            if (!isCode && !isFence)
                yield return (text, index + 1);
        }
    }

    /// <summary>The path from the root of the repository; null for a target outside the repository.</summary>
    private static string? Resolve(string document, string target)
    {
        string path = Uri.UnescapeDataString(target.Split('#', '?')[0]);
        if (path.Length == 0 || Scheme().IsMatch(target))
            return null;

        List<string> parts = path.StartsWith('/') ? [] : [.. document.Split('/')[..^1]];
        foreach (string part in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            if (part != "..")
                parts.Add(part);
            else if (parts.Count > 0)
                parts.RemoveAt(parts.Count - 1);
        }

        return string.Join('/', parts.Where(part => part != "."));
    }

    // Finds [text](target "title"), ![picture](target), [reference]: target, and HTML links.
    [GeneratedRegex("""\]\(\s*<?(?<target>[^)\s>]+)|^\s*\[[^\]]+\]:\s*<?(?<target>[^\s>]+)|\b(href|src)="(?<target>[^"]+)""" + "\"",
        RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Links();

    [GeneratedRegex(@"\bdocs/[\w/-]+\.md", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex PageNames();

    [GeneratedRegex("`[^`]*`", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex InlineCode();

    [GeneratedRegex(@"^([a-zA-Z][a-zA-Z0-9+.-]+:|//)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Scheme();
}
