using Catga;
using Catga.Cluster;
using OrderSystem.Storage;

namespace OrderSystem.Hosting;

/// <summary>The options of the <see cref="CommandLine"/>, completed from the configuration.</summary>
/// <param name="Address">The address of this node.</param>
/// <param name="IsClustered">Whether the node belongs to a cluster with other nodes.</param>
/// <param name="NodeId">The name of the node; null to use the settings.</param>
/// <param name="DataFolder">The folder for the data of all nodes; empty to keep the store in memory.</param>
/// <param name="SendsTelemetry">Whether traces and metrics are sent to a collector.</param>
/// <param name="Engine">The engine.</param>
/// <param name="Postgres">The connection string of PostgreSQL; null for the replicated store or SQLite.</param>
internal sealed record NodeSettings(
    string Address,
    bool IsClustered,
    string? NodeId,
    string DataFolder,
    bool SendsTelemetry,
    Engine Engine,
    string? Postgres)
{
    public const string DataSetting = $"{RaftClusterConfiguration.SectionName}:PersistentStatePath";

    // The folder is relative to the working directory, so the same start command finds the same orders.
    private const string DefaultData = "order-data";

    public static CatgaResult<NodeSettings> Read(IReadOnlyList<string> arguments, IConfiguration configuration)
    {
        if (!CommandLine.Read(arguments).TryGetValue(out CommandLine? options, out CatgaError? error))
            return error;
        if (!NodeAddress.Choose(options.Port, configuration).TryGetValue(out string? address, out error))
            return error;

        string? postgres = null;
        if (options.Engine is not Engine.Raft
            && !PostgresSetting.Read(configuration).TryGetValue(out postgres, out error))
        {
            return error;
        }

        string data = options.Data ?? configuration[DataSetting] ?? DefaultData;
        if (options.Engine is not Engine.Raft && data is "")
            return CatgaError.Invalid($"{DataSetting} is empty, but only --engine raft can keep its data in memory.");

        // If the settings contain members, the node belongs to a cluster, even without --cluster.
        bool isClustered = options.IsClustered || configuration.GetSection("Cluster:Members").GetChildren().Any();
        return new NodeSettings(
            address, isClustered, options.NodeId, data, options.SendsTelemetry, options.Engine, postgres);
    }
}
