using Catga.Cluster;
using Catga.Cluster.DependencyInjection;

namespace OrderSystem.Hosting;

/// <summary>Runs the order system as a node of a cluster. A single node is a cluster with one member.</summary>
internal static class ClusterSetup
{
    private const int FirstPort = 5000;
    private const int Nodes = 3;

    public static void AddShopCluster(this WebApplicationBuilder builder, NodeSettings node)
    {
        builder.Configuration[NodeAddress.Setting] = node.Address;
        if (node.NodeId is { } nodeId)
            builder.Configuration["Cluster:NodeId"] = nodeId;

        // An empty setting keeps the data in memory. With the database engine, the cluster has no files of its own.
        builder.Configuration[NodeSettings.DataSetting] = node.Engine is Engine.Database ? "" : node.DataFolder;
        if (builder.Configuration[NodeSettings.DataSetting] is "")
            builder.Services.PostConfigure<RaftClusterConfiguration>(cluster => cluster.PersistentStatePath = null);

        // With the database engine, the nodes find each other in the database.
        bool listsMembers = node.IsClustered && node.Engine is not Engine.Database;
        RaftClusterConfiguration clusterConfig = RaftClusterConfiguration.FromConfiguration(builder.Configuration);
        builder.Services.JoinCluster(clusterConfig.LocalNodeEndpoint, listsMembers ? MembersOf(clusterConfig) : []);
        if (node.Engine is not Engine.Database)
            builder.Services.UseInMemoryConfigurationStorage();
        if (!node.IsClustered)
            builder.ConfigureSingleNode();
    }

    // The log of a single node should not mention elections.
    private static void ConfigureSingleNode(this WebApplicationBuilder builder)
    {
        builder.Logging.AddFilter(nameof(Catga), LogLevel.Warning).AddFilter(nameof(DotNext), LogLevel.Warning);
        builder.Services.AddHostedService<LeadsWhenStarted>();
    }

    // The default members are three nodes on this machine.
    private static IEnumerable<string> MembersOf(RaftClusterConfiguration clusterConfig) =>
        clusterConfig.Members.Count > 0
            ? clusterConfig.Members
            : Enumerable.Range(FirstPort, Nodes).Select(port => $"http://localhost:{port}");
}
