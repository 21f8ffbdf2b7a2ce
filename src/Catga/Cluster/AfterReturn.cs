namespace Catga.Cluster;

/// <summary>What happens when a singleton task returns although its node still leads.</summary>
public enum AfterReturn
{
    /// <summary>
    /// The task starts again when a node next becomes the leader. Until then, the log, the health check, a metric and
    /// the dashboard name it, because no node runs it.
    /// </summary>
    Report,

    /// <summary>The task starts again after a backoff, as it does after an exception.</summary>
    Restart,

    /// <summary>The task has done its work. It starts again when a node next becomes the leader.</summary>
    Finish,
}
