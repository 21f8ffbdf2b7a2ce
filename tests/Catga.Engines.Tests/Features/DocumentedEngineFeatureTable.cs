using System.Text.RegularExpressions;
using Catga.TestKit.Versions;

namespace Catga.Engines.Tests.Features;

/// <summary>The manual's table of the settings and methods that depend on the engine.</summary>
internal static partial class DocumentedEngineFeatureTable
{
    private static readonly string[][] Rows =
    [
        .. File.ReadLines(Path.Combine(Release.Repository, "docs", "reference", "engines.md"))
            .SkipWhile(line => !line.StartsWith("| Setting or method", StringComparison.Ordinal))
            .TakeWhile(line => line.StartsWith('|'))
            .Select(line => line.Trim('|').Split('|', StringSplitOptions.TrimEntries)),
    ];

    /// <summary>The names in all rows.</summary>
    public static IEnumerable<string> Names => Rows.Skip(2).SelectMany(NamesIn);

    /// <summary>Returns the names that do not work with the engine of a column.</summary>
    public static IEnumerable<string> FindUnsupported(string column, bool hasLog)
    {
        int index = Array.IndexOf(Rows[0], column);
        Assert.True(index > 0, $"The table has no column {column}.");
        return Rows.Skip(2)
            .Where(row => !row[index].StartsWith("Yes", StringComparison.Ordinal) && !(hasLog && row[index] == "With a log"))
            .SelectMany(NamesIn);
    }

    // The table omits the Cluster section from the names of settings. Interfaces begin with two capital letters.
    private static IEnumerable<string> NamesIn(string[] row) => Code().Matches(row[0])
        .Select(code => code.Groups["name"].Value)
        .Select(name => name is ['I', >= 'A' and <= 'Z', ..] ? name : $"Cluster:{name}");

    [GeneratedRegex("`(?<name>[^`]+)`", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Code();
}
