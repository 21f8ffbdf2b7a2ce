namespace ReplicaNode;

/// <summary>The calls with which a replica is set up.</summary>
public enum Setup
{
    /// <summary><c>WithDatabase</c> and <c>UseLeader</c>.</summary>
    Service,

    /// <summary><c>WithDatabase</c> without a leader.</summary>
    ServiceWithoutLeader,

    /// <summary>The individual calls, with <c>AddDatabaseEngine</c>.</summary>
    Database,

    /// <summary>The individual calls, with <c>AddOutboxRelay</c> and without a cluster.</summary>
    Relay,

    /// <summary>The individual calls, with the embedded Raft.</summary>
    Raft,

    /// <summary>The individual calls, with <c>AddEtcdEngine</c>.</summary>
    Etcd,

    /// <summary>The individual calls, with <c>AddKubernetesEngine</c>.</summary>
    Kubernetes,

    /// <summary>The individual calls, with <c>AddDotNextEngine</c>.</summary>
    DotNext,
}
