namespace Catga.Cluster;

/// <summary>Specifies what happens when a singleton task returns while its node is still the leader.</summary>
public enum AfterReturn
{
    /// <summary>
    /// The task restarts the next time a node becomes the leader. Until then, the log, the health check, a metric and
    /// the dashboard report that no node is running it.
    /// </summary>
    Report,

    /// <summary>The task restarts after a backoff, as it does after an exception.</summary>
    Restart,

    /// <summary>The task has finished its work. It restarts the next time a node becomes the leader.</summary>
    Finish,
}
