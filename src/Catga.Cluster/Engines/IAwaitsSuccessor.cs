namespace Catga.Cluster.Engines;

/// <summary>An engine that steps down without knowing its successor, and learns it only through its server.</summary>
internal interface IAwaitsSuccessor
{
    /// <summary>Completes when the election after the last step-down is over.</summary>
    Task Succession { get; }
}
