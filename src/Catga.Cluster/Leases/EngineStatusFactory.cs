using Catga.Cluster.Engines;

namespace Catga.Cluster.Leases;

/// <summary>Describes the cluster as the leases show it.</summary>
internal static class EngineStatusFactory
{
    private const double TimesUntilUnknown = 1.5;

    /// <summary>Creates a status.</summary>
    /// <param name="self">This node.</param>
    /// <param name="tracker">The leases.</param>
    /// <param name="own">The lease of this node.</param>
    /// <param name="copy">Knows which nodes may belong to another database.</param>
    /// <param name="held">The lease of the leader, if this node has it.</param>
    /// <param name="former">The former status. It is returned if nothing has changed.</param>
    public static EngineStatus Create(
        NodeDescription self, LeaseTracker tracker, NodeLease own, DatabaseCopyGuard copy, LeaseRecord? held,
        EngineStatus? former)
    {
        LeaseRecord? leader = held ?? tracker.Find(LeaseRecord.Leader);

        // Until another node has had the time to take over, the leader is the one that the lease names, even if its
        // process has ended. Otherwise, this node would seem unhealthy for a moment.
        NodeDescription? known = held is not null ? self
            : leader is { IsHeld: true } && !tracker.HasExpired(leader, TimesUntilUnknown) && !copy.IsUnverified(leader)
                ? leader.Node
                : null;
        if (held is null && known?.NodeId == self.NodeId)
            known = null; // An earlier process of this node, or an earlier term.
        ClusterMember[] members =
        [
            .. MembersOf(self, tracker, own, copy, former?.Members ?? [])
                .OrderBy(member => member.NodeId, StringComparer.Ordinal),
        ];
        EngineStatus next = new()
        {
            NodeId = self.NodeId,
            Endpoint = self.Endpoint,
            Role = held is not null ? ClusterRole.Leader : ClusterRole.Follower,
            Term = leader?.Epoch ?? 0,
            LeaderNodeId = known?.NodeId,
            LeaderEndpoint = known?.Endpoint,
            Members = former is not null && former.Members.SequenceEqual(members) ? former.Members : members,
        };
        return former == next ? former : next;
    }

    private static IEnumerable<ClusterMember> MembersOf(
        NodeDescription self, LeaseTracker tracker, NodeLease own, DatabaseCopyGuard copy,
        IReadOnlyList<ClusterMember> former)
    {
        if (own.IsHeld || !tracker.Records.Any())
            yield return Reuse(self, isHealthy: true, former);
        IEnumerable<LeaseRecord> others = tracker.Records
            .Where(record => record is { IsHeld: true, Node: not null } && record.Name != LeaseRecord.Leader)
            .Where(record => record.Node!.NodeId != self.NodeId && !copy.IsUnverified(record));
        foreach (LeaseRecord record in others)
            yield return Reuse(record.Node!, !tracker.HasExpired(record), former);
    }

    // Two descriptions with the same metadata are not equal, so the former object is kept while nothing has changed.
    private static ClusterMember Reuse(NodeDescription node, bool isHealthy, IReadOnlyList<ClusterMember> former)
    {
        ClusterMember? known = former.FirstOrDefault(member => member.NodeId == node.NodeId);
        bool isSame = known is not null && known.Endpoint == node.Endpoint && known.Role == node.Role
            && known.IsHealthy == isHealthy && known.Metadata.Count == node.Metadata.Count
            && !known.Metadata.Except(node.Metadata).Any();
        return isSame
            ? known!
            : new ClusterMember(node.NodeId, node.Endpoint, node.Role, isHealthy) { Metadata = node.Metadata };
    }
}
