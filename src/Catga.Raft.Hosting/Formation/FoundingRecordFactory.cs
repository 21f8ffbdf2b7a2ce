namespace Catga.Raft.Hosting.Formation;

/// <summary>Decides how a cluster starts, identically on all nodes. Times are in microseconds since 1970.</summary>
internal static class FoundingRecordFactory
{
    /// <summary>Creates the founding of a new cluster. All founders vote from the first entry on.</summary>
    /// <remarks>
    /// Log and terms start at a number made from the current time. So fencing tokens rise even if an earlier cluster
    /// kept its state in memory, or lost its folders. They can fall only if the clocks were set back by more than the
    /// lifetime of that cluster.
    /// </remarks>
    public static Founding First(IReadOnlyCollection<PeerHello> founders)
    {
        long bornAt = founders.Max(founder => founder.BornAt);
        ClusterConfiguration configuration = new(
            founders.Select(founder => founder.Self),
            learners: null,
            founders.ToDictionary(founder => founder.Self.Node, founder => EndpointName.Text(founder.Endpoint)),
            founders.Min(founder => founder.SupportedFeatureLevel));
        return new Founding(StartAt(bornAt, configuration), Former: null);
    }

    /// <summary>
    /// Creates the founding of a cluster that replaces one without a quorum. The node with state is the only voter, and
    /// nodes without state join as learners.
    /// </summary>
    public static Founding AfterStateLoss(
        PeerHello self,
        IReadOnlyCollection<PeerHello> newcomers,
        ClusterId former,
        (LogIndex Index, Term Term) last,
        long now)
    {
        PeerHello[] all = [self, .. newcomers];
        ClusterConfiguration configuration = new(
            [self.Self],
            newcomers.Select(newcomer => newcomer.Self),
            all.ToDictionary(member => member.Self.Node, member => EndpointName.Text(member.Endpoint)),
            Math.Max(self.CommittedFeatureLevel, 1));
        return new Founding(StartBehind(now, last, configuration), former);
    }

    /// <summary>
    /// Creates the founding of a cluster that one node starts alone from an existing state. The other nodes are
    /// expected: each joins under its name, learns the log and then votes.
    /// </summary>
    public static Founding Alone(
        MemberId self,
        IReadOnlyDictionary<NodeId, string> addresses,
        int featureLevel,
        ClusterId former,
        (LogIndex Index, Term Term) last,
        long now)
    {
        // Incarnation zero stands for a node that has not joined yet. Its real incarnation replaces this one.
        IEnumerable<MemberId> expected =
            addresses.Keys.Where(node => node != self.Node).Select(node => new MemberId(node, default));
        ClusterConfiguration configuration = new([self], expected, addresses, Math.Max(featureLevel, 1));
        return new Founding(StartBehind(now, last, configuration), former);
    }

    /// <summary>
    /// Returns where the log of a member begins. A node that was not a founder with state begins with an empty log and
    /// without members, and gets both from the leader.
    /// </summary>
    public static SnapshotPoint LogStartFor(MemberId self, Founding founding) =>
        founding.Start.Configuration.IsVoter(self)
            ? founding.Start
            : new SnapshotPoint(LogIndex.Zero, Term.Zero, ClusterConfiguration.Empty);

    /// <summary>Starts the log at a number made from the current time, which is above all earlier entries.</summary>
    private static SnapshotPoint StartBehind(
        long now, (LogIndex Index, Term Term) last, ClusterConfiguration configuration)
    {
        SnapshotPoint start = StartAt(now, configuration);
        return start with
        {
            Index = LogIndex.Max(start.Index, last.Index.Next),
            Term = start.Term > last.Term ? start.Term : last.Term.Next,
        };
    }

    private static SnapshotPoint StartAt(long microseconds, ClusterConfiguration configuration) =>
        new(new LogIndex(microseconds), new Term(microseconds / 1000), configuration);
}
