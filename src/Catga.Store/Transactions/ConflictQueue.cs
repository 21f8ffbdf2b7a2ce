namespace Catga.Store.Transactions;

/// <summary>Orders the transactions that have conflicted on this leader. It is empty without conflicts.</summary>
/// <remarks>
/// A turn waits only for earlier turns, so the queue has no cycles. It only prevents wasted attempts: the log still
/// checks every commit, so a transaction can safely leave or ignore the queue at any time.
/// </remarks>
internal sealed class ConflictQueue
{
    private readonly Lock _lock = new();
    private readonly LinkedList<Entry> _turns = [];
    private volatile bool _hasTurns;

    /// <summary>Whether an attempt conflicts with a transaction in the queue.</summary>
    internal bool ConflictsWith(CommitCommand command)
    {
        if (!_hasTurns)
            return false;

        AccessedKeys keys = new(command);
        lock (_lock)
            return FindConflict(keys, _turns.Last) is not null;
    }

    /// <summary>Adds a turn at the end. A turn that is still in the queue gets the new keys instead.</summary>
    internal Entry Enter(Entry? turn, CommitCommand command)
    {
        AccessedKeys keys = new(command);
        lock (_lock)
        {
            if (turn?.Node is not null)
            {
                turn.Keys = keys;
                return turn;
            }

            Entry added = new() { Keys = keys };
            added.Node = _turns.AddLast(added);
            _hasTurns = true;
            return added;
        }
    }

    /// <summary>Returns the nearest earlier turn that conflicts; null if this turn can begin.</summary>
    internal Entry? FindPredecessor(Entry turn)
    {
        lock (_lock)
            return FindConflict(turn.Keys, turn.Node?.Previous);
    }

    /// <summary>Ends a turn, unless it has ended already.</summary>
    internal void Leave(Entry turn)
    {
        lock (_lock)
        {
            if (turn.Node is not { } node)
                return;

            _turns.Remove(node);
            turn.Node = null;
            _hasTurns = _turns.Count > 0;
            turn.Ended.SetResult();
        }
    }

    private static Entry? FindConflict(AccessedKeys keys, LinkedListNode<Entry>? last)
    {
        for (LinkedListNode<Entry>? node = last; node is not null; node = node.Previous)
        {
            if (node.Value.Keys.ConflictsWith(keys))
                return node.Value;
        }

        return null;
    }

    /// <summary>The position of a transaction. Only the queue changes it, under its lock.</summary>
    internal sealed class Entry
    {
        internal required AccessedKeys Keys { get; set; }

        internal LinkedListNode<Entry>? Node { get; set; }

        internal TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
