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

    /// <summary>The first release for which the test runs.</summary>
    public string Since { get; set; } = Release.All[0].Commit;

    /// <summary>Limits the test to the releases that have test data with this name, such as <c>one-node</c>.</summary>
    public string? With { get; set; }

    /// <summary>Whether CI runs only the previous release, and leaves the older ones to <c>eng/faults</c>.</summary>
    public bool OlderAreExplicit { get; set; }

    public override ValueTask<IReadOnlyCollection<ITheoryDataRow>> GetData(
        MethodInfo testMethod, DisposalTracker disposalTracker) => new(
    [
        .. from release in Release.All.SkipWhile(each => each.Commit != Since)
           where With is null || Directory.EnumerateFiles(release.Data, $"{With}.*").Any()
           select new TheoryDataRow<Release>(release)
           {
               Explicit = OlderAreExplicit && release != Release.Previous ? true : null,
           },
    ]);

    public override bool SupportsDiscoveryEnumeration() => true;
}
