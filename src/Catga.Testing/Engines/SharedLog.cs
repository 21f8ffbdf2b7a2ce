using Catga.Raft;
using Catga.Raft.Hosting;

namespace Catga.Testing.Engines;

/// <summary>
/// The log of a cluster in one process. An entry is committed at once, and applied on all nodes before its proposal
/// completes.
/// </summary>
internal sealed class SharedLog
{
    private readonly Lock _lock = new();
    private readonly List<ReadOnlyMemory<byte>?> _entries = [];
    private readonly List<FakeNode> _nodes = [];
    private long _term;

    public IReadOnlyList<FakeNode> Nodes
    {
        get
        {
            lock (_lock)
                return [.. _nodes];
        }
    }

    public FakeNode? Leader { get; private set; }

    public Term Term => new(Volatile.Read(ref _term));

    public LogIndex LastIndex
    {
        get
        {
            lock (_lock)
                return new LogIndex(_entries.Count);
        }
    }

    public void Join(FakeNode node)
    {
        lock (_lock)
            _nodes.Add(node);
    }

    /// <summary>Ends the current leadership, and begins a new one. If the leader is null, no node leads.</summary>
    public void Elect(FakeNode? leader)
    {
        FakeNode? former;
        lock (_lock)
        {
            former = Leader;
            Leader = leader;
            if (leader is not null)
                _term++;
        }

        // The former leader stops before the next one begins, as a lease guarantees it.
        former?.EndLeadership();
        leader?.BeginLeadership(Term);
        foreach (FakeNode node in Nodes)
            node.Announce();
    }

    /// <summary>Adds an entry and applies it on all nodes. An entry without a command only takes an index.</summary>
    public ProposalOutcome Append(FakeNode proposer, ReadOnlyMemory<byte>? command)
    {
        lock (_lock)
        {
            if (Leader != proposer)
                return new ProposalOutcome.Refused(new Refusal(RefusalReason.NotLeader, Leader?.Name, Term));
            _entries.Add(command);
            object? result = null;
            foreach (FakeNode node in _nodes)
            {
                object? answer = CatchUp(node);
                if (node == proposer)
                    result = answer;
            }

            return new ProposalOutcome.Applied(new LogIndex(_entries.Count), Term, result);
        }
    }

    /// <summary>Applies the entries that a node does not have yet, and returns the result of the last one.</summary>
    public object? CatchUp(FakeNode node)
    {
        lock (_lock)
        {
            object? result = null;
            while (node.State is { } state && node.AppliedCount < _entries.Count)
            {
                int next = node.AppliedCount++;
                result = _entries[next] is { } command ? state.Apply(new LogIndex(next + 1), command) : null;
            }

            return result;
        }
    }
}
