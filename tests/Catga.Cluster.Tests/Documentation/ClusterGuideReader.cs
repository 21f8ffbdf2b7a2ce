namespace Catga.Cluster.Tests.Documentation;

/// <summary>The guides about the cluster.</summary>
internal static class ClusterGuideReader
{
    internal static string Root { get; } = FindRoot();

    /// <summary>The samples in C#, in the order of the pages.</summary>
    internal static IReadOnlyList<GuideSample> Samples { get; } =
        [.. Directory.GetFiles(Path.Combine(Root, "docs", "guides"), "cluster*.md").Order().SelectMany(Read)];

    private static IEnumerable<GuideSample> Read(string page)
    {
        string[] lines = File.ReadAllLines(page);
        string heading = "";

        // A reader copies the first samples of a page too, so their usings also apply to the later ones.
        HashSet<string> usings = [];
        for (int open = 0; open < lines.Length; open++)
        {
            if (lines[open].StartsWith('#'))
                heading = lines[open].TrimStart('#', ' ');
            if (lines[open] != "```csharp")
                continue;

            int close = Array.IndexOf(lines, "```", open + 1);
            usings.UnionWith(lines[(open + 1)..close].Where(line => line.StartsWith("using Catga", StringComparison.Ordinal)));
            IEnumerable<string> code =
                [.. usings, .. lines[(open + 1)..close].Where(line => !usings.Contains(line))];
            yield return new GuideSample(Path.GetFileName(page), heading, open + 1, string.Join('\n', code) + "\n");
            open = close;
        }
    }

    private static string FindRoot()
    {
        DirectoryInfo? directory = new(AppContext.BaseDirectory);
        while (directory is not null && !File.Exists(Path.Combine(directory.FullName, "Catga.sln")))
            directory = directory.Parent;
        return directory?.FullName ?? throw new InvalidOperationException("The tests run outside of the repository.");
    }
}

/// <summary>A code sample in the guide.</summary>
/// <param name="Page">The file of the guide.</param>
/// <param name="Heading">The heading above the sample.</param>
/// <param name="Line">The line of the opening fence, counted from 1.</param>
/// <param name="Code">The lines between the fences.</param>
public sealed record GuideSample(string Page, string Heading, int Line, string Code)
{
    public override string ToString() => $"{Page} line {Line}, {Heading}";
}
