using Catga.Cluster.Engines;
using Catga.Cluster.Replication;
using Catga.Raft.Hosting;
using Catga.Startup;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Reports an application's <see cref="IReplicatedState"/> that cannot get a log of commands.</summary>
internal sealed class UnusedReplicatedStateCheck(IServiceCollection services, IClusterEngine engine) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        ServiceDescriptor[] registered = [.. services.Where(service => !service.IsKeyedService)];
        int states = registered.Count(service => service.ServiceType == typeof(IReplicatedState)
            && service.ImplementationType != typeof(FencingTokenState));
        bool hasStore = registered.Any(service => service.ServiceType == typeof(ReplicatedStoreMarker));
        if (hasStore && states > 1)
        {
            report.Add(
                WarningCode.ReplicatedStateUnused,
                "The application registers both the replicated store and its own IReplicatedState, but a Raft log has "
                + "one state. Remove one of the two.");
        }
        else if (!hasStore && states > 0 && engine is not EmbeddedRaft
            && !registered.Any(service => service.ServiceType == typeof(IReplicatedLog)))
        {
            report.Add(
                WarningCode.ReplicatedStateUnused,
                $"The application's IReplicatedState receives no commands, because {engine.GetType().Name} only elects "
                + "the leader. Remove the engine to use the embedded Raft.");
        }

        return default;
    }
}

/// <summary>Shows that the replicated store has registered its state.</summary>
internal sealed class ReplicatedStoreMarker;
