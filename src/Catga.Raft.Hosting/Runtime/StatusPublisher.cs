using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Storage;

namespace Catga.Raft.Hosting.Runtime;

/// <summary>Publishes the node's status after each event loop iteration. It can be read on any thread.</summary>
internal sealed class StatusPublisher(
    NodeServices services, NodeMembershipCoordinator membership, UnusedNodeFolders folders,
    SubscriberNotifier<RaftHostStatus> subscribers)
{
    // Even a very slow disk responds within this time.
    private static readonly TimeSpan DiskHangThreshold = TimeSpan.FromSeconds(10);

    private readonly StateFolderMonitor _folderMonitor = new(services);
    private RaftHostStatus _current = InitialStatus(services.Options);
    private Founding? _digestedFounding;
    private (ClusterConfiguration? Latest, ClusterConfiguration Committed) _listSource;
    private int _listedAt = -1;
    private (Uri Peer, string Reason)? _lastRefusal;

    /// <summary>The current status, including entries that were applied after the last iteration.</summary>
    public RaftHostStatus Current
    {
        get
        {
            RaftHostStatus current = Volatile.Read(ref _current);
            LogIndex applied = membership.AppliedIndex;
            if (current.Raft is not { } raft || applied <= current.AppliedIndex)
                return current;

            applied = LogIndex.Min(applied, raft.CommitIndex);
            return applied > current.AppliedIndex ? current with { AppliedIndex = applied } : current;
        }
    }

    /// <summary>Records that a connection was rejected. Must be called on the event loop.</summary>
    /// <remarks>A node that runs alone by mistake stops, so that it doesn't serve its own, empty state.</remarks>
    public void RecordRejection(PeerHello peer, string reason)
    {
        _lastRefusal = (peer.Endpoint, reason);

        // A node without other members calls nobody, so the peer has called it. A recovered node has left on purpose.
        if (_current.Members.Count > 1 || membership.Self.Founding is not { Former: null } own
            || peer.Founding is not { } other || own.Id == other.Id)
        {
            return;
        }

        services.Fail(new InvalidOperationException(
            $"This node runs alone, but {EndpointName.Text(peer.Endpoint)} calls it as a member of another "
            + "cluster. It has probably started without both its Members setting and its folder, so it lacks that "
            + "cluster's data. Restore the setting, and start it with an empty folder, which discards what it has "
            + "stored alone. If it should run alone, remove it from the other cluster."));
    }

    public void Publish()
    {
        _folderMonitor.CheckIfDue();
        RaftHostStatus former = _current;
        RaftStatus? raft = membership.Consensus?.Status;
        LogIndex applied = membership.AppliedIndex;
        RaftHostStatus current = former with
        {
            Phase = membership.Phase,
            Cluster = ClusterOf(former),
            Raft = raft,
            LeaderEndpoint = LeaderOf(raft, former),
            AppliedIndex = raft is null ? applied : LogIndex.Min(applied, raft.CommitIndex),
            Members = MembersOf(raft?.Configuration, former),
            IsDiskHanging = services.Disk.BusyFor >= DiskHangThreshold,
            AreFilesLost = _folderMonitor.AreFilesLost,
            EntriesBehind = membership.Consensus?.EntriesBehind ?? 0,
            Problem = FindProblem(),
        };
        if (current.Cluster != former.Cluster && membership.Self.Founding is { } founding)
            current = current with { UnusedNodeFolderWarning = folders.ReportLeftBehind(founding, services.Logger) };
        Volatile.Write(ref _current, current);
        if (current.IsDiskHanging && !former.IsDiskHanging)
            HostLog.DiskHangs(services.Logger, DiskHangThreshold);
        if (!subscribers.IsEmpty && HasChanged(current, former))
            subscribers.Publish(current);
    }

    /// <summary>Returns the status of a node before the first iteration of its event loop.</summary>
    public static RaftHostStatus InitialStatus(RaftHostOptions options)
    {
        Uri endpoint = EndpointName.Normalise(options.LocalEndpoint!);
        return new RaftHostStatus
        {
            Node = RunningNode.NameOf(options),
            Endpoint = endpoint,
            Phase = options.JoinsExisting || options.IsObserver ? ClusterPhase.Joining : ClusterPhase.Forming,
            Cluster = null,
            Raft = null,
            LeaderEndpoint = null,
            AppliedIndex = LogIndex.Zero,
            Members =
            [
                .. from member in RunningNode.BootstrapOf(options)
                   select new HostMember
                   {
                       Node = member == endpoint ? RunningNode.NameOf(options) : null,
                       Endpoint = member,
                       IsVoter = false,
                       IsConnected = member == endpoint,
                   },
            ],
        };
    }

    // Growth of the log and renewals of the lease happen all the time, so they are not reported.
    private static bool HasChanged(RaftHostStatus current, RaftHostStatus former) =>
        current.Phase != former.Phase || current.Cluster != former.Cluster
        || current.Raft?.Role != former.Raft?.Role || current.Raft?.Term != former.Raft?.Term
        || current.Raft?.Leader != former.Raft?.Leader || current.LeaderEndpoint != former.LeaderEndpoint
        || !ReferenceEquals(current.Members, former.Members) || current.IsDiskHanging != former.IsDiskHanging
        || current.Problem != former.Problem || current.AreFilesLost != former.AreFilesLost;

    private string? FindProblem()
    {
        if (membership is { Phase: ClusterPhase.Joining, Consensus: null, Self.JoinsExisting: false })
        {
            return "The other nodes already form a cluster and have not added this node. If it is new, set "
                + "JoinsExisting to true. If all nodes are new, give them the same Members, and start them without "
                + "state.";
        }

        return membership.Phase is ClusterPhase.Forming or ClusterPhase.Joining && _lastRefusal is var (peer, reason)
            && membership.KnownPeers.Connected.All(each => each.Endpoint != peer)
            ? $"This node has not joined a cluster yet because a connection was rejected: {reason}"
            : null;
    }

    // The id is calculated only once for each founding.
    private ClusterId? ClusterOf(RaftHostStatus former) =>
        membership.Self.Founding is not { } founding ? null
        : ReferenceEquals(founding, _digestedFounding) ? former.Cluster
        : (_digestedFounding = founding).Id;

    private static Uri? LeaderOf(RaftStatus? raft, RaftHostStatus former)
    {
        if (raft?.Leader == former.Raft?.Leader && ReferenceEquals(raft?.Configuration, former.Raft?.Configuration))
            return former.LeaderEndpoint;
        return raft?.Leader is { } leader && raft.Configuration.AddressOf(leader.Node) is { } address
            ? new Uri(address)
            : null;
    }

    // The list is created again only when the members or the connections have changed.
    private IReadOnlyList<HostMember> MembersOf(ClusterConfiguration? configuration, RaftHostStatus former)
    {
        if (ReferenceEquals(configuration, _listSource.Latest)
            && ReferenceEquals(membership.Committed, _listSource.Committed)
            && membership.KnownPeers.Changes == _listedAt)
        {
            return former.Members;
        }

        _listSource = (configuration, membership.Committed);
        _listedAt = membership.KnownPeers.Changes;
        HostMember[] members = ListMembers(configuration);
        return former.Members.SequenceEqual(members) ? former.Members : members;
    }

    private HostMember[] ListMembers(ClusterConfiguration? configuration)
    {
        if (configuration?.Members.Any() != true)
            return [.. membership.Self.Bootstrap.Select(endpoint => AsConfigured(membership, endpoint))];
        return
        [
            .. from member in configuration.Members
               let address = configuration.AddressOf(member.Node)
               where address is not null
               let self = membership.Self
               let peer = member.Node == self.Self.Node ? self : membership.KnownPeers.Find(member.Node)
               select Describe(
                   member.Node, new Uri(address), CountsInMajority(configuration, member),
                   IsConnected(membership, member), peer),
        ];
    }

    /// <summary>
    /// Returns true if a member counts toward the majority. For this node itself, that must be committed. In
    /// particular, it does not inherit the vote of an earlier incarnation, which has lost its data.
    /// </summary>
    private bool CountsInMajority(ClusterConfiguration configuration, MemberId member)
    {
        MemberId self = membership.Self.Self;
        return configuration.IsVoter(member)
            && (member.Node != self.Node || (member == self && membership.Committed.IsVoter(self)));
    }

    private static HostMember AsConfigured(NodeMembershipCoordinator membership, Uri endpoint)
    {
        PeerHello? peer = endpoint == membership.Self.Endpoint
            ? membership.Self
            : membership.KnownPeers.Connected.FirstOrDefault(one => one.Endpoint == endpoint);
        return Describe(peer?.Self.Node, endpoint, isVoter: false, peer is not null, peer);
    }

    private static HostMember Describe(NodeId? node, Uri endpoint, bool isVoter, bool isConnected, PeerHello? peer)
    {
        HostMember member = new() { Node = node, Endpoint = endpoint, IsVoter = isVoter, IsConnected = isConnected };
        return peer is null ? member : member with
        {
            IsStandby = peer.IsStandby,
            IsObserver = peer.IsObserver,
            Metadata = peer.Metadata,
        };
    }

    private static bool IsConnected(NodeMembershipCoordinator membership, MemberId member) =>
        member == membership.Self.Self || membership.KnownPeers.FindConnected(member) is not null;
}
