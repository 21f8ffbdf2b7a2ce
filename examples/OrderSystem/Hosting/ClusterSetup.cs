using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Store;

namespace OrderSystem.Hosting;

/// <summary>Runs the order system as a node of a cluster. A single node is a cluster with one member.</summary>
internal static class ClusterSetup
{
    private const int FirstPort = 5000;
    private const int Nodes = 3;
    private const string StatePath = $"{RaftClusterConfiguration.SectionName}:PersistentStatePath";

    // The folder is relative to the working directory, so the same start command finds the same orders.
    private const string DefaultData = "order-data";

    public static void AddShopCluster(this WebApplicationBuilder builder, NodeSettings node)
    {
        builder.Configuration[NodeAddress.Setting] = node.Address;
        if (node.NodeId is { } nodeId)
            builder.Configuration["Cluster:NodeId"] = nodeId;

        // An empty setting keeps the data in memory.
        builder.Configuration[StatePath] = node.DataFolder ?? builder.Configuration[StatePath] ?? DefaultData;
        if (builder.Configuration[StatePath] is "")
            builder.Services.PostConfigure<RaftClusterConfiguration>(cluster => cluster.PersistentStatePath = null);

        // Catga owns the Store section here. Under its full name, a misspelled setting also fails startup.
        builder.Configuration.AddInMemoryCollection(
        [
            .. from setting in builder.Configuration.GetSection("Store").GetChildren()
               where !Array.Exists(
                   typeof(StoreOptions).GetProperties(),
                   option => option.Name.Equals(setting.Key, StringComparison.OrdinalIgnoreCase))
               select KeyValuePair.Create($"Catga:{setting.Path}", setting.Value),
        ]);

        RaftClusterConfiguration clusterConfig = RaftClusterConfiguration.FromConfiguration(builder.Configuration);
        builder.Services.UseInMemoryConfigurationStorage()
            .JoinCluster(clusterConfig.LocalNodeEndpoint, node.IsClustered ? MembersOf(clusterConfig) : []);
        if (!node.IsClustered)
            builder.ConfigureSingleNode();
    }

    // The log of a single node should not mention elections.
    private static void ConfigureSingleNode(this WebApplicationBuilder builder)
    {
        builder.Logging.AddFilter(nameof(Catga), LogLevel.Warning);
        builder.Services.AddHostedService<LeadsWhenStarted>();
    }

    // The default members are three nodes on this machine.
    private static IEnumerable<string> MembersOf(RaftClusterConfiguration clusterConfig) =>
        clusterConfig.Members.Count > 0
            ? clusterConfig.Members
            : Enumerable.Range(FirstPort, Nodes).Select(port => $"http://localhost:{port}");
}
