namespace Catga.Package.Tests;

/// <summary>Finds the blocks of the README that must work as printed.</summary>
internal static class ReadmeCodeBlocks
{
    private const string Fence = "```";

    /// <summary>The text of the block that follows a comment, such as <c>install</c>.</summary>
    internal static string BlockAfter(string repository, string comment) =>
        Block(repository, $"<!-- {comment} -->");

    /// <summary>The first block in C#, which is a complete program.</summary>
    internal static string FirstProgram(string repository) => Block(repository, $"{Fence}csharp");

    private static string Block(string repository, string start)
    {
        string[] block =
        [
            .. File.ReadLines(Path.Combine(repository, "README.md"))
                .SkipWhile(line => line != start)
                .SkipWhile(line => !line.StartsWith(Fence, StringComparison.Ordinal))
                .Skip(1)
                .TakeWhile(line => !line.StartsWith(Fence, StringComparison.Ordinal)),
        ];

        Assert.NotEmpty(block);
        return string.Join('\n', block);
    }
}
