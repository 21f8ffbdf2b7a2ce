using Catga.Compare.Load.Reporting;

namespace Catga.Compare.Load.Replicas;

/// <summary>A replica's reply to an instruction.</summary>
/// <param name="IsLeader">Whether the replica is the leader of a cluster.</param>
/// <param name="Cost">For "read", what the process has used since the previous "read".</param>
/// <param name="Heap">For "heap", the size of the managed heap after a full collection.</param>
internal sealed record ReplicaReply(bool IsLeader, Cost? Cost, long Heap);
