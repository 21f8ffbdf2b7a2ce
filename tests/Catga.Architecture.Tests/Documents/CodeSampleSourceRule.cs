using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Documents;

/// <summary>
/// Checks that a code block below a comment such as <c>&lt;!-- from: tests/Shop.cs --&gt;</c> shows code of this file.
/// </summary>
/// <remarks>The indentation does not matter, and <c>// …</c> stands for lines that the page leaves out.</remarks>
internal static class CodeSampleSourceRule
{
    private const string Mark = "<!-- from: ";
    private const string LeftOut = "// …";

    internal static IEnumerable<RuleViolation> Check(IEnumerable<SourceFile> documents, Func<string, string?> read) =>
        from document in documents
        let lines = Trim(document.Text)
        from mark in lines.Index()
        where mark.Item.StartsWith(Mark, StringComparison.Ordinal)
        let path = mark.Item[Mark.Length..^" -->".Length]
        let open = mark.Index + 1
        let code = lines[(open + 1)..Array.IndexOf(lines, "```", open + 1)]
        where !Shows(code, Trim(read(path) ?? ""))
        select document.Wrong(open + 1, "the code block", $"It must show code of {path}");

    private static bool Shows(string[] code, string[] file)
    {
        int from = 0;
        while (code.Length > 0)
        {
            string[] part = [.. code.TakeWhile(line => line != LeftOut)];
            int found = Enumerable.Range(from, file.Length - from)
                .FirstOrDefault(start => file.AsSpan(start).StartsWith(part), defaultValue: -1);
            if (found < 0)
                return false;
            from = found + part.Length;
            code = [.. code.Skip(part.Length + 1)];
        }

        return true;
    }

    private static string[] Trim(string text) => [.. text.Split('\n').Select(line => line.Trim())];
}
