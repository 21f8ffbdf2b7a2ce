namespace Catga.Cluster.Engines;

/// <summary>An engine that can start before the host does, for an application that needs a lock by then.</summary>
internal interface IStartsBeforeHost
{
    /// <summary>Starts the engine, unless it is already running.</summary>
    void Start();
}
