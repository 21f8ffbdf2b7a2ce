using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

namespace Catga.TestKit.Versions;

/// <summary>Runs a test once for each release.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class EveryReleaseAttribute : DataAttribute
{
    /// <summary>The first release with jobs, the database engine and RabbitMQ.</summary>
    public const string Jobs = "19c72f5";

    /// <summary>The first release with <c>UseDatabase</c> and enqueued commands.</summary>
    public const string Queues = "7d556ea";

    /// <summary>The first release with the version 2 defaults.</summary>
    public const string NewDefaults = "afc9352";

    /// <summary>The first release with results, named timers, queue holds and commands for owners.</summary>
    public const string Owners = "f72347e";

    /// <summary>The first release for which the test runs.</summary>
    public string Since { get; set; } = Release.All[0].Commit;

    /// <summary>Limits the test to the releases that have test data with this name, such as <c>one-node</c>.</summary>
    public string? With { get; set; }

    /// <summary>Whether CI runs only the previous release, and leaves the older ones to <c>eng/faults</c>.</summary>
    public bool OlderAreExplicit { get; set; }

    /// <summary>Whether CI opens only the oldest data, and leaves later data of that format to <c>eng/faults</c>.</summary>
    public bool LaterAreExplicit { get; set; }

    public override ValueTask<IReadOnlyCollection<ITheoryDataRow>> GetData(
        MethodInfo testMethod, DisposalTracker disposalTracker)
    {
        Release[] releases =
        [
            .. Release.All.SkipWhile(each => each.Commit != Since)
                .Where(each => With is null || Directory.EnumerateFiles(each.Data, $"{With}.*").Any()),
        ];
        return new(Array.ConvertAll(releases, release => new TheoryDataRow<Release>(release)
        {
            Explicit = (OlderAreExplicit && release != releases[^1]) || (LaterAreExplicit && release != releases[0]) ? true : null,
        }));
    }

    public override bool SupportsDiscoveryEnumeration() => true;
}
