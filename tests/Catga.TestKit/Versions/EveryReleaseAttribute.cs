using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

namespace Catga.TestKit.Versions;

/// <summary>Runs a test once for each earlier release.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class EveryReleaseAttribute : DataAttribute
{
    /// <summary>The first release with jobs, the database engine and RabbitMQ.</summary>
    public const string Jobs = "19c72f5";

    /// <summary>The first release with <c>UseDatabase</c> and enqueued commands.</summary>
    public const string Queues = "7d556ea";

    /// <summary>The first release with the defaults of version 2.</summary>
    public const string NewDefaults = "afc9352";

    private static readonly string[] Oldest = ["aa03a88", Jobs, Queues, NewDefaults];

    /// <summary>The first release for which the test runs.</summary>
    public string Since { get; set; } = Oldest[0];

    public override ValueTask<IReadOnlyCollection<ITheoryDataRow>> GetData(
        MethodInfo testMethod, DisposalTracker disposalTracker) =>
        new([.. Release.FindAll().Where(Includes).Select(release => new TheoryDataRow<Release>(release))]);

    public override bool SupportsDiscoveryEnumeration() => true;

    private bool Includes(Release release) =>
        !Oldest.Take(Array.IndexOf(Oldest, Since)).Contains(release.Commit, StringComparer.Ordinal);
}
