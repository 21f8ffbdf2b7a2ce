using Catga;

namespace OrderSystem.Hosting;

/// <summary>The options of the <see cref="CommandLine"/>, completed from the configuration.</summary>
internal sealed record NodeSettings(
    string Address, bool IsClustered, string? NodeId, string? DataFolder, bool SendsTelemetry)
{
    public static CatgaResult<NodeSettings> Read(IReadOnlyList<string> arguments, IConfiguration configuration)
    {
        if (!CommandLine.Read(arguments).TryGetValue(out CommandLine? options, out CatgaError? error))
            return error;
        if (!NodeAddress.Choose(options.Port, configuration).TryGetValue(out string? address, out error))
            return error;

        // If the settings contain members, the node belongs to a cluster, even without --cluster.
        bool isClustered = options.IsClustered || configuration.GetSection("Cluster:Members").GetChildren().Any();
        return new NodeSettings(address, isClustered, options.NodeId, options.Data, options.SendsTelemetry);
    }
}
