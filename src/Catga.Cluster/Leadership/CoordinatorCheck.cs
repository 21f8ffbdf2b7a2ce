using Catga.Startup;

namespace Catga.Cluster.Leadership;

/// <summary>Refuses a mock of the coordinator in a host, where the parts of the cluster need its status.</summary>
internal sealed class CoordinatorCheck(IClusterCoordinator coordinator) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (coordinator is not ClusterCoordinator and { Status: null })
        {
            report.Refuse(
                "The registered IClusterCoordinator has no Status. A mock of it works only without a host. To control "
                + "leadership in a host, remove the mock and call AddFakeEngine from the Catga.Testing package.");
        }

        return default;
    }
}
