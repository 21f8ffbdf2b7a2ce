namespace Catga.Cluster.Engines;

/// <summary>An engine that lacks some cluster settings and methods, which startup reports.</summary>
/// <remarks>A test compares these limits with the feature table in the engine reference.</remarks>
internal interface IHasLimits
{
    /// <summary>Lists the settings that are in use but have no effect, and the methods that return an error.</summary>
    IEnumerable<EngineLimit> FindLimits(ClusterSettingsInUse settings);
}

/// <summary>A setting or method that an engine does not support.</summary>
/// <param name="Name">The name that the application uses, such as <c>Cluster:Observer</c>.</param>
/// <param name="Warning">
/// The consequence and the remedy, if the application may rely on a guarantee that it does not get; otherwise, null.
/// </param>
internal sealed record EngineLimit(string Name, string? Warning = null)
{
    /// <summary>Whether startup fails with <see cref="Warning"/>, because ignoring the setting would do harm.</summary>
    public bool IsRefused { get; init; }
}
