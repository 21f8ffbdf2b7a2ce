namespace Catga.SourceGen.Tests.Documentation;

/// <summary>A C# code block of a page, with the comment above it.</summary>
/// <param name="Page">The path of the page from the root of the repository, such as <c>docs/guides/mediator.md</c>.</param>
/// <param name="Line">The line of the opening fence, counted from 1.</param>
/// <param name="Mark">The text of the comment, such as <c>uses: shop</c>; empty if there is no comment.</param>
/// <param name="Code">The code in the block.</param>
public sealed record MarkdownCodeBlock(string Page, int Line, string Mark, string Code)
{
    private const string Fence = "```";
    private const string Uses = "uses:";

    /// <summary>True when the block shows the code that the generator writes for the previous block.</summary>
    internal bool IsGenerated => Mark == "generated";

    /// <summary>The names of the stubs that the block needs.</summary>
    internal IEnumerable<string> Stubs => Mark.StartsWith(Uses, StringComparison.Ordinal)
        ? Mark[Uses.Length..].Split(',', StringSplitOptions.TrimEntries)
        : [];

    public override string ToString() => $"{Page}, line {Line}";

    internal static IEnumerable<MarkdownCodeBlock> In(string page)
    {
        string[] lines = File.ReadAllLines(Path.Combine(DocumentationPages.Root, page));
        for (int open = 0; open < lines.Length; open++)
        {
            if (!lines[open].StartsWith(Fence, StringComparison.Ordinal))
                continue;

            int close = Array.IndexOf(lines, Fence, open + 1);
            Assert.True(close > 0, $"The fence in line {open + 1} of {page} is never closed.");
            if (lines[open] == Fence + "csharp")
                yield return new MarkdownCodeBlock(page, open + 1, MarkAbove(lines, open), string.Join('\n', lines[(open + 1)..close]) + "\n");
            open = close;
        }
    }

    private static string MarkAbove(string[] lines, int fence) =>
        fence > 0 && lines[fence - 1] is ['<', '!', '-', '-', ' ', .. string mark, ' ', '-', '-', '>'] ? mark : "";
}
