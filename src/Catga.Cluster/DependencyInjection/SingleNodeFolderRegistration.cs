using Catga.Cluster.Replication;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Runtime;
using Catga.Raft.Hosting.Storage;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Keeps a node from starting with an empty state because its address, and so its name, has changed.</summary>
internal static class SingleNodeFolderRegistration
{
    internal static void KeepDataOfSingleNode(this IServiceCollection services) =>
        services.AddOptions<RaftHostOptions>().PostConfigure<IOptions<RaftClusterConfiguration>>((host, cluster) =>
        {
            if (host is not { PersistentStatePath: { } path, LocalEndpoint: not null } || !services.Any(HoldsData))
                return;

            // Nodes that have both a name and peers can share the path of a single node on purpose.
            bool hasName = cluster.Value.NodeId is not null;
            bool isSingle = RunningNode.BootstrapOf(host).Count == 1 && !host.JoinsExisting && !host.IsObserver;
            host.RefusesToLeaveData = isSingle || !hasName;
            if (isSingle && !hasName && UnusedNodeFolders.FindFormerName(path, RunningNode.NameOf(host)) is { } former)
                host.NodeId = former.Value;
        });

    private static bool HoldsData(ServiceDescriptor service) => service.ServiceType == typeof(IReplicatedState)
        && !service.IsKeyedService && service.ImplementationType != typeof(FencingTokenState);
}
