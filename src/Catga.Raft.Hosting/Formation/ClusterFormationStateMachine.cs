namespace Catga.Raft.Hosting.Formation;

/// <summary>Decides how a node without a cluster joins or starts one. It has no side effects.</summary>
/// <remarks>
/// The page docs/design/cluster.md proves that two different foundings of one cluster cannot both be completed. The
/// proof needs three properties. A founding is completed only when all founders have agreed to it. A node agrees only
/// to the founding that follows from its current view. And a view never returns to an earlier incarnation of a member.
/// </remarks>
internal sealed class ClusterFormationStateMachine(PeerHello self)
{
    private readonly Dictionary<NodeId, PeerHello> _met = [];
    private readonly Dictionary<NodeId, Founding> _ready = [];
    private readonly HashSet<MemberId> _dead = [];
    private bool _hasFounded;

    /// <summary>An existing cluster that this node has discovered. The node waits until the leader adds it.</summary>
    public Founding? ExistingCluster { get; private set; }

    /// <summary>True if the node has connected to all configured members.</summary>
    public bool HasConnectedToAll => View() is not null;

    /// <summary>Starts the process. A node that is the only configured member starts its cluster immediately.</summary>
    public IReadOnlyList<FormationStep> Begin() => Advance();

    /// <summary>Handles a new connection to a node, which may have been connected before.</summary>
    public IReadOnlyList<FormationStep> Meet(PeerHello peer)
    {
        if (_hasFounded || _dead.Contains(peer.Self))
            return [];

        NodeId node = peer.Self.Node;
        if (_met.TryGetValue(node, out PeerHello? known) && known.Self != peer.Self)
        {
            _dead.Add(known.Self);
            _ready.Remove(node);
        }

        _met[node] = peer;
        if (peer.Founding is { } founding)
            return Learn(founding);

        // A node that reconnects may have missed earlier messages.
        return Advance();
    }

    /// <summary>Handles a message from another node.</summary>
    public IReadOnlyList<FormationStep> Hear(MemberId from, FormationMessage message)
    {
        if (_hasFounded || _dead.Contains(from))
            return [];
        if (message is FormationMessage.Formed(Founding founding, _))
        {
            if (_met.TryGetValue(from.Node, out PeerHello? known) && known.Self == from)
                _met[from.Node] = known with { Founding = founding };
            return Learn(founding);
        }

        if (message is not FormationMessage.Ready(Founding ready) || !_met.TryGetValue(from.Node, out PeerHello? peer)
            || peer.Self != from)
        {
            return [];
        }

        _ready[from.Node] = ready;
        return Complete();
    }

    /// <summary>Sends the current messages again, because earlier ones may have been lost.</summary>
    public IReadOnlyList<FormationStep> Repeat() => _hasFounded ? [] : Advance();

    private List<FormationStep> Learn(Founding founding)
    {
        if (founding.Start.Configuration.IsVoter(self.Self))
        {
            // The node had agreed to this founding, and was stopped before it could store it. It has never voted.
            _hasFounded = true;
            return [new FormationStep.Found(founding)];
        }

        ExistingCluster = founding;
        return [];
    }

    private IReadOnlyList<FormationStep> Advance()
    {
        if (View() is not { } view || view.Any(peer => peer.Founding is not null))
            return [];

        Founding founding = FoundingRecordFactory.First([self, .. view]);
        return
        [
            .. view.Select(peer => new FormationStep.Say(peer.Self, new FormationMessage.Ready(founding))),
            .. Complete(),
        ];
    }

    private IReadOnlyList<FormationStep> Complete()
    {
        if (View() is not { } view || view.Any(peer => peer.Founding is not null))
            return [];

        Founding founding = FoundingRecordFactory.First([self, .. view]);
        if (view.Any(peer => !_ready.TryGetValue(peer.Self.Node, out Founding? ready) || ready != founding))
            return [];

        _hasFounded = true;
        return [new FormationStep.Found(founding)];
    }

    /// <summary>Returns the newest incarnations of the other configured members, or null if one is missing.</summary>
    private PeerHello[]? View()
    {
        if (self.JoinsExisting)
            return null;

        PeerHello[] view =
        [
            .. from endpoint in self.Bootstrap
               where endpoint != self.Endpoint
               let peer = _met.Values.FirstOrDefault(peer => peer.Endpoint == endpoint && !peer.JoinsExisting)
               where peer is not null
               select peer,
        ];
        return view.Length == self.Bootstrap.Count - 1 ? view : null;
    }
}

/// <summary>An action of a node that has no cluster yet.</summary>
internal abstract record FormationStep
{
    /// <summary>Send a message to another node.</summary>
    public sealed record Say(MemberId To, FormationMessage Message) : FormationStep;

    /// <summary>Store the founding, and then start consensus as one of the founders.</summary>
    public sealed record Found(Founding Founding) : FormationStep;
}

/// <summary>A message about the cluster itself, apart from consensus.</summary>
internal closed record FormationMessage
{
    /// <summary>The sender has connected to all configured members and is ready to start this cluster.</summary>
    public sealed record Ready(Founding Founding) : FormationMessage;

    /// <summary>
    /// Tells the receiver which cluster the sender belongs to. Sent when the cluster is formed while connections are
    /// open, and when the feature level is raised.
    /// </summary>
    public sealed record Formed(Founding Founding, int FeatureLevel) : FormationMessage;

    /// <summary>Tells a joining node where the members are. It connects to all of them, and so to the leader.</summary>
    public sealed record Members(IReadOnlyList<Uri> Endpoints) : FormationMessage;

    /// <summary>
    /// Tells the receiver that it has been removed from the cluster. A removed node receives no more log entries, so it
    /// needs this message.
    /// </summary>
    public sealed record Removed : FormationMessage;
}
