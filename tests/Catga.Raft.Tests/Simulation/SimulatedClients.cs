namespace Catga.Raft.Tests.Simulation;

/// <summary>
/// Clients that increment and read counters, and the history of their requests and responses. A client retries a
/// rejected or unanswered increment with the same operation number, possibly at another node.
/// </summary>
internal sealed class SimulatedClients(SimulatedCluster world)
{
    // Limits the operations per key, which keeps the linearizability search short.
    private const int OperationsPerKey = 40;
    private const int Keys = 3;
    private const int ResetEvery = 7;
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(600);
    private static readonly TimeSpan PatienceWithOneNode = TimeSpan.FromMilliseconds(150);
    private readonly Dictionary<long, ClientOperation> _operations = [];
    private readonly Dictionary<(NodeId Node, LogIndex Index), (Term Term, ClientOperation Operation)> _accepted = [];
    private long _lastId;
    private SimulatedNode? _hint;
    private bool _isStopped;

    public IReadOnlyCollection<ClientOperation> History => _operations.Values;

    public void Start(int count)
    {
        for (int i = 0; i < count; i++)
            world.Schedule.After(world.Random.Around(TimeSpan.FromMilliseconds(100)), Next);
    }

    public void Stop() => _isStopped = true;

    public ClientOperation Invoke(SimulatedNode node, bool isRead)
    {
        long id = ++_lastId;
        int key = ((int)(id / (OperationsPerKey * Keys)) * Keys) + world.Random.Next(Keys);
        bool isReset = world.IsOtherState && !isRead && id % ResetEvery == 0;
        ClientOperation operation = new(id, key, isRead, world.Schedule.Now, isReset);
        _operations[id] = operation;
        Ask(operation, node);
        return operation;
    }

    public void Accepted(SimulatedNode node, RaftEffect.Accepted accepted)
    {
        if (_operations.TryGetValue(accepted.Id, out ClientOperation? operation))
            _accepted[(node.Self.Node, accepted.Index)] = (accepted.Term, operation);
    }

    public void Refused(SimulatedNode node, RaftEffect.Refused refused)
    {
        if (_operations.TryGetValue(refused.Id, out ClientOperation? operation))
        {
            operation.Refuse();
            if (world.IsTold)
                world.Tell($"{node.Self.Node} → client  {refused.Id}: no, {refused.Reason}");
        }

        _hint = refused.Leader is { } leader ? world.Find(leader.Node) : null;
    }

    public void Applied(SimulatedNode node, LogEntry entry, AppliedCommandResult answer)
    {
        if (!_accepted.Remove((node.Self.Node, entry.Index), out (Term Term, ClientOperation Operation) waiting))
            return;

        if (waiting.Term != entry.Term)
            waiting.Operation.Refuse(); // Its entry was overwritten, so this attempt has no effect.
        else if (answer.Outcome == AppliedCommandOutcome.Conflicted)
            waiting.Operation.Refuse();
        else if (answer.Outcome != AppliedCommandOutcome.Forgotten)
            Return(node, waiting.Operation, answer.Count);
    }

    public void Readable(SimulatedNode node, long readId, CounterValue answer)
    {
        if (_operations.TryGetValue(readId, out ClientOperation? operation))
            Return(node, operation, answer);
    }

    public int KeyOf(long id) => _operations.TryGetValue(id, out ClientOperation? operation) ? operation.Key : 0;

    /// <summary>
    /// Leaves the outcomes of a node's pending operations unknown, because it crashed or a snapshot replaced their
    /// entries.
    /// </summary>
    public void Forgotten(SimulatedNode node)
    {
        foreach ((NodeId Node, LogIndex Index) key in _accepted.Keys.Where(key => key.Node == node.Self.Node).ToList())
            _accepted.Remove(key);
    }

    private void Return(SimulatedNode node, ClientOperation operation, CounterValue answer)
    {
        operation.Return(world.Schedule.Now, answer);
        if (world.IsTold)
            world.Tell($"{node.Self.Node} → client  {operation.Id}: it is {answer.Value}");
    }

    private void Ask(ClientOperation operation, SimulatedNode node)
    {
        operation.Ask(world.Schedule.Now, node.Self.Node);
        (long id, int key) = (operation.Id, operation.Key);
        if (world.IsTold)
            world.Tell($"client → {node.Self.Node}  {id}: {(operation.IsRead ? "what is" : "count")} {key}");
        if (operation.IsRead && world.Bug.ReadsLocally)
            node.Do(() => Return(node, operation, node.Memory.Read(key)));
        else if (operation.IsRead)
            node.Ask(at => new RaftInput.Read(at, id));
        else
            node.Ask(at => new RaftInput.Propose(at, [new Proposal(id, node.Memory.CommandFor(operation))]));
    }

    private void Next()
    {
        if (_isStopped)
            return;

        // Reads go to any node, so a deposed leader that hasn't noticed gets as many as the real one.
        bool isRead = world.Random.Next(2) == 0;
        if (Target(mayFollowHint: !isRead) is { } target)
            Await(Invoke(target, isRead), world.Schedule.Now + Patience);
        else
            world.Schedule.After(TimeSpan.FromMilliseconds(50), Next);
    }

    private SimulatedNode? Target(bool mayFollowHint)
    {
        List<SimulatedNode> up = world.Nodes.FindAll(node => node.IsUp);
        if (up.Count == 0)
            return null;

        List<SimulatedNode> leaders = up.FindAll(node => node.IsLeading);
        return leaders.Count > 0 && world.Random.Next(4) > 0 ? world.Random.Pick(leaders)
            : mayFollowHint && _hint is { IsUp: true } ? _hint
            : world.Random.Pick(up);
    }

    private void Await(ClientOperation operation, TimeSpan giveUp)
    {
        TimeSpan pause = world.Random.Around(TimeSpan.FromMilliseconds(25));
        world.Schedule.After(pause, () =>
        {
            bool isOver = operation.IsAnswered || (operation.IsRead && operation.IsVoid);
            if (isOver || world.Schedule.Now >= giveUp || _isStopped)
            {
                Next();
                return;
            }

            bool asksAgain = operation.IsVoid || world.Schedule.Now > operation.LastAsked + PatienceWithOneNode;
            if (asksAgain && !operation.IsRead && Target(mayFollowHint: true) is { } target)
                Ask(operation, target);
            Await(operation, giveUp);
        });
    }
}
