namespace Catga.Engines.Tests.Harness;

/// <summary>What elects the leader.</summary>
public enum ElectionEngineKind
{
    Raft,
    Database,
    Etcd,
    Kubernetes,
    DotNext,

    /// <summary>A DotNext cluster that the application has set up, over HTTP and without a persistent log.</summary>
    ExistingDotNext,

    /// <summary>A DotNext cluster that the application has set up, over TCP and with a persistent log.</summary>
    DotNextOverTcp,
}
