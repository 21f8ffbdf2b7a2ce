namespace Catga.TestKit.Processes;

/// <summary>Finds the blocks of a README that must work as printed.</summary>
public static class ReadmeCodeBlocks
{
    /// <summary>The README of the order system.</summary>
    public const string OrderSystem = "examples/OrderSystem/README.md";

    private const string Fence = "```";

    /// <summary>The folder of the repository, where its commands are meant to be typed.</summary>
    public static string Repository { get; } = FindRepository();

    /// <summary>The text of the fenced block that follows a marker.</summary>
    /// <param name="marker">The text of the comment before the block, such as <c>orders:curl</c>.</param>
    /// <param name="file">The path of the README, from the root of the repository.</param>
    public static string BlockAfter(string marker, string file = OrderSystem)
    {
        string[] block =
        [
            .. File.ReadLines(Path.Combine(Repository, file))
                .SkipWhile(line => line != $"<!-- {marker} -->")
                .SkipWhile(line => !line.StartsWith(Fence, StringComparison.Ordinal))
                .Skip(1)
                .TakeWhile(line => !line.StartsWith(Fence, StringComparison.Ordinal)),
        ];

        Assert.NotEmpty(block);
        return string.Join('\n', block);
    }

    private static string FindRepository()
    {
        DirectoryInfo? directory = new(AppContext.BaseDirectory);
        while (directory is not null && !File.Exists(Path.Combine(directory.FullName, "Catga.sln")))
            directory = directory.Parent;

        return directory?.FullName
            ?? throw new InvalidOperationException("The tests do not run inside of the repository.");
    }
}
