using System.Text.Json.Serialization;

namespace Catga.Cluster.Leases;

/// <summary>A lease as all nodes see it. It belongs to its holder while the holder keeps changing it.</summary>
internal sealed record LeaseRecord
{
    /// <summary>The name of the lease whose holder leads.</summary>
    public const string Leader = "leader";

    /// <summary>The name prefix of the leases that nodes renew to show that they are running.</summary>
    public const string NodePrefix = "node/";

    public required string Name { get; init; }

    /// <summary>Increases with each change, for optimistic concurrency.</summary>
    public required long Version { get; init; }

    /// <summary>The version with which the holder took the lease. It is the term of a leader.</summary>
    public required long Epoch { get; init; }

    /// <summary>A random string that is new each time the lease is taken; empty if the lease is free.</summary>
    public required string Holder { get; init; }

    /// <summary>After this time without a change, others may take the lease. It is the setting of the holder.</summary>
    public required long Milliseconds { get; init; }

    /// <summary>The node of the holder, or the only one that may take a free lease; null for any node.</summary>
    public NodeDescription? Node { get; init; }

    [JsonIgnore]
    public bool IsHeld => Holder.Length > 0;
}

/// <summary>What a node tells the others about itself.</summary>
internal sealed record NodeDescription
{
    public required string NodeId { get; init; }

    /// <summary>The address at which the others reach the node.</summary>
    public required string Endpoint { get; init; }

    /// <summary>The name of the machine or container.</summary>
    public required string Machine { get; init; }

    /// <summary>Distinguishes machines and containers that have one name; null if the node reports none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Guid? Network { get; init; }

    public MemberRole Role { get; init; } = MemberRole.Voter;

    public Dictionary<string, string> Metadata { get; init; } = [];

    /// <summary>The lock that the session of the node holds while it leads; null if it holds none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? SessionLock { get; init; }

    /// <summary>A hash of the server, database and schema that the node uses; null if it reports none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Guid? Database { get; init; }
}

[JsonSerializable(typeof(LeaseRecord))]
[JsonSerializable(typeof(NodeDescription))]
internal sealed partial class LeaseJson : JsonSerializerContext;
