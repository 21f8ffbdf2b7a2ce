namespace Catga.Engines.Tests.Harness;

/// <summary>What elects the leader.</summary>
public enum Engine
{
    Raft,
    Database,
    Etcd,
    Kubernetes,
    DotNext,
}
