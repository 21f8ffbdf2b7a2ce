using System.Text.RegularExpressions;
using Catga.TestKit.Processes;

namespace Catga.Cluster.Tests.Testing;

public sealed partial class TestingGuideCoverageTests
{
    [Fact]
    public void Every_sample_of_the_guide_is_a_test_that_runs()
    {
        string tests = Read("tests/Catga.Cluster.Tests/Testing/TestingGuideSampleTests.cs");
        string guide = Read("docs/guides/testing.md");
        string[] samples = [.. Sample.Matches(guide).Select(match => match.Groups["code"].Value)];

        Assert.NotEmpty(samples);
        Assert.All(samples, sample => Assert.Contains(LineStart.Replace(sample, "    "), tests, StringComparison.Ordinal));
    }

    private static string Read(string path) => File.ReadAllText(Path.Combine(ReadmeCodeBlocks.Repository, path));

    [GeneratedRegex(@"^```cs\n(?<code>.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Sample { get; }

    [GeneratedRegex(@"^(?=.)", RegexOptions.Multiline, matchTimeoutMilliseconds: 1000)]
    private static partial Regex LineStart { get; }
}
