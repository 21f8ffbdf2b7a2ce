using Catga.Raft.Hosting.Formation;

namespace Catga.Raft.Tests.Hosting.Formation;

/// <summary>
/// Three nodes that connect, exchange messages, crash, lose their disks and restart, in a seeded random order. The
/// events of one peer arrive in order. Those of different peers arrive in any order, with any delay.
/// </summary>
internal sealed class ClusterFormationSimulation
{
    private readonly Random _random;
    private readonly Node[] _nodes;
    private ulong _lastIncarnation;
    private int _crashesLeft = 4;

    public ClusterFormationSimulation(int seed)
    {
        _random = new Random(seed);
        _nodes = [.. HelloMessages.Names.Select(name => new Node(name))];
        foreach (Node node in _nodes)
            Start(node, isWiped: true);
    }

    /// <summary>The foundings that running nodes hold. More than one would mean two clusters.</summary>
    public IReadOnlyCollection<Founding> Foundings =>
        [.. _nodes.Where(node => node.Founding is not null).Select(node => node.Founding!).Distinct()];

    /// <summary>Whether every node has founded the cluster or knows which cluster to wait for.</summary>
    public bool IsSettled => _nodes.All(node => node.Founding is not null || node.Forming.ExistingCluster is not null);

    /// <summary>Performs one random event.</summary>
    public void Step()
    {
        Node node = _nodes[_random.Next(_nodes.Length)];
        switch (_random.Next(10))
        {
            case 0 when _crashesLeft > 0:
                _crashesLeft--;
                Start(node, isWiped: _random.Next(2) == 0);
                break;
            case < 4:
                Connect(node, _nodes[_random.Next(_nodes.Length)]);
                break;
            default:
                Deliver(node);
                break;
        }
    }

    /// <summary>Stops the crashes, connects all nodes and delivers all messages.</summary>
    public void Settle()
    {
        for (int round = 0; round < 20; round++)
        {
            foreach (Node node in _nodes)
            {
                foreach (Node other in _nodes)
                    Connect(node, other);
            }

            while (_nodes.Any(node => node.Streams.Values.Any(stream => stream.Count > 0)))
            {
                foreach (Node node in _nodes)
                    Deliver(node);
            }

            foreach (Node node in _nodes.Where(node => node.Founding is null))
                Perform(node, node.Forming.Repeat());
        }
    }

    private void Start(Node node, bool isWiped)
    {
        if (isWiped)
            (node.Founding, node.Incarnation) = (null, ++_lastIncarnation);

        // The node loses its unprocessed events and its streams.
        node.Streams.Clear();
        node.Open.Clear();
        foreach (Node other in _nodes ?? [])
            other.Open.Remove(node);
        node.KnownIncarnations = new KnownIncarnations();
        node.Forming = new ClusterFormationStateMachine(node.Hello);
        if (node.Founding is null)
            Perform(node, node.Forming.Begin());
    }

    /// <summary>Connects two nodes. They check each other at once, but may process the event much later.</summary>
    private static void Connect(Node one, Node other)
    {
        if (one == other || one.Open.Contains(other))
            return;
        PeerHello fromOne = one.Hello;
        PeerHello fromOther = other.Hello;
        if (PeerCompatibilityCheck.Of(fromOne, fromOther) is not null || one.KnownIncarnations.Admit(fromOther) is not null
            || other.KnownIncarnations.Admit(fromOne) is not null)
        {
            return;
        }

        one.Open.Add(other);
        other.Open.Add(one);
        one.StreamFrom(fromOther.Self).Enqueue(fromOther);
        other.StreamFrom(fromOne.Self).Enqueue(fromOne);
    }

    private void Deliver(Node node)
    {
        MemberId[] waiting = [.. node.Streams.Where(stream => stream.Value.Count > 0).Select(stream => stream.Key)];
        if (waiting.Length == 0)
            return;

        MemberId from = waiting[_random.Next(waiting.Length)];
        object happened = node.Streams[from].Dequeue();
        if (node.KnownIncarnations.HasEnded(from))
            return;
        if (node.Founding is { } founding)
        {
            if (happened is PeerHello { Founding: null } or FormationMessage.Ready)
                Say(node, from, new FormationMessage.Formed(founding, 1));
        }
        else if (happened is PeerHello hello)
            Perform(node, node.Forming.Meet(hello));
        else
            Perform(node, node.Forming.Hear(from, (FormationMessage)happened));
    }

    private void Perform(Node node, IReadOnlyList<FormationStep> steps)
    {
        foreach (FormationStep step in steps)
        {
            if (step is FormationStep.Say(MemberId to, FormationMessage message))
                Say(node, to, message);
            else if (step is FormationStep.Found(Founding founding))
                node.Founding = founding;
        }
    }

    private void Say(Node node, MemberId to, FormationMessage message)
    {
        Node receiver = _nodes.Single(one => one.Name == to.Node.Value);
        if (receiver.Hello.Self == to && node.Open.Contains(receiver) && _random.Next(8) != 0)
            receiver.StreamFrom(node.Hello.Self).Enqueue(message);
    }

    private sealed class Node(string name)
    {
        public string Name => name;

        public ulong Incarnation { get; set; }

        public Founding? Founding { get; set; }

        public ClusterFormationStateMachine Forming { get; set; } = null!;

        public KnownIncarnations KnownIncarnations { get; set; } = new();

        public HashSet<Node> Open { get; } = [];

        public Dictionary<MemberId, Queue<object>> Streams { get; } = [];

        public PeerHello Hello => HelloMessages.Of(name, Incarnation) with { Founding = Founding };

        public Queue<object> StreamFrom(MemberId peer)
        {
            if (!Streams.TryGetValue(peer, out Queue<object>? stream))
                Streams[peer] = stream = new Queue<object>();
            return stream;
        }
    }
}
