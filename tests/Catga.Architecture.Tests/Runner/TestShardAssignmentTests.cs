using System.Text.RegularExpressions;
using Catga.Architecture.Tests.Reading;
using Catga.TestKit.Processes;
using TestRunner;

namespace Catga.Architecture.Tests.Runner;

/// <summary>A test that belongs to no shard would never run, and every job would still pass.</summary>
public sealed class TestShardAssignmentTests
{
    [Fact]
    public void Each_process_of_the_compatibility_job_belongs_to_exactly_one_shard()
    {
        Shard[] shards = [.. ShardsOf("tests.yml").Select(text => Shard.Parse(text)!)];

        Assert.All(Enumerable.Range(0, 20), index => Assert.Single(shards, shard => shard.Includes(index)));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task Each_class_of_the_long_runs_belongs_to_exactly_one_nightly_shard()
    {
        PlatformSkip.RequireLinux("eng/faults needs Linux.");
        string[] all = await ListAsync("1/1");

        string[][] shards = await Task.WhenAll(ShardsOf("nightly.yml").Select(ListAsync));

        Assert.Contains("Catga.Compatibility.Tests.DifferentialTests", all);
        Assert.Contains("Catga.Jobs.Tests.combinations", all);
        Assert.Equal(all.Order(StringComparer.Ordinal), shards.SelectMany(steps => steps).Order(StringComparer.Ordinal));

        static async Task<string[]> ListAsync(string shard) =>
            (await ExternalCommand.RunAsync("bash", Path.Combine(RepositoryFiles.Root, "eng", "faults"), "--shard", shard, "--list"))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    [Theory]
    [InlineData("0/3")]
    [InlineData("4/3")]
    [InlineData("2")]
    [InlineData("one/3")]
    public void An_invalid_shard_is_refused(string text) => Assert.Null(Shard.Parse(text));

    private static IEnumerable<string> ShardsOf(string workflow)
    {
        GroupCollection job = Regex.Match(
            RepositoryFiles.Read($".github/workflows/{workflow}"),
            @"shard: \[(?<numbers>[\d, ]+)\].*--shard \$\{\{ matrix\.shard \}\}/(?<count>\d+)",
            RegexOptions.Singleline,
            TimeSpan.FromMinutes(1)).Groups;
        return job["numbers"].Value.Split(", ").Select(number => $"{number}/{job["count"].Value}");
    }
}
