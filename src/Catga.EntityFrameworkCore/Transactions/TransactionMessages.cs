using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Buffers a transaction's messages until its commit, and applies savepoint rollbacks to them.</summary>
/// <remarks>
/// Entity Framework does not tell an interceptor the name of a savepoint. Each rollback discards the messages since the
/// newest savepoint. For those between two savepoints, a marker row shows whether they were rolled back.
/// </remarks>
internal sealed class TransactionMessages
{
    private readonly Lock _lock = new();
    private readonly List<OutboxRow> _rows = [];
    private readonly List<Guid> _idsSinceSavepoint = [];
    private readonly List<Guid> _addedIds = [];
    private readonly Dictionary<Guid, Guid[]> _marked = [];
    private readonly HashSet<Guid> _discardedIds = [];
    private readonly Dictionary<Guid, int> _places = [];
    private bool _hasRolledBack;

    /// <summary>How many messages were added so far.</summary>
    internal int Count => _addedIds.Count;

    /// <summary>An upper bound on the number of savepoints to which the application can roll back.</summary>
    internal int Savepoints { get; set; }

    /// <summary>Whether a message was enqueued after such a savepoint.</summary>
    internal bool MayLoseSome { get; private set; }

    /// <summary>The message whose order the commit should check, if any.</summary>
    internal PredecessorCheck? PredecessorCheck { get; set; }

    internal bool IsDiscarded(Guid messageId) => _discardedIds.Contains(messageId);

    /// <summary>Records a call of <c>Enqueue</c>. The message's row is added after its handler succeeds.</summary>
    internal void RecordEnqueued(Guid messageId)
    {
        lock (_lock)
        {
            _idsSinceSavepoint.Add(messageId);
            _places.TryAdd(messageId, _places.Count);
        }

        MayLoseSome |= Savepoints > 0;
    }

    internal void Add(OutboxRow message)
    {
        lock (_lock)
        {
            _rows.Add(message);
            _addedIds.Add(message.MessageId);
            _places.TryAdd(message.MessageId, _places.Count);
        }
    }

    /// <summary>Prepares for a savepoint.</summary>
    /// <param name="createMarker">Creates a row that expires by itself.</param>
    /// <returns>The row to insert before the savepoint; null if none is needed.</returns>
    internal ReplyRow? Seal(Func<ReplyRow> createMarker)
    {
        ReplyRow? marker = Savepoints > 0 && _idsSinceSavepoint.Count > 0 ? createMarker() : null;
        if (marker is not null)
            _marked.Add(marker.Id, [.. _idsSinceSavepoint]);
        _idsSinceSavepoint.Clear();
        return marker;
    }

    /// <summary>Called after a rollback to a savepoint of the application.</summary>
    internal void RollBack()
    {
        _hasRolledBack = true;
        _discardedIds.UnionWith(_idsSinceSavepoint);
        _idsSinceSavepoint.Clear();
    }

    /// <summary>Discards the messages of a nested command that is undone.</summary>
    internal void DiscardAfter(int count) => _discardedIds.UnionWith(_addedIds.Skip(count));

    /// <summary>Takes the messages that are neither stored nor discarded, in the order of their calls.</summary>
    /// <remarks>A nested command adds its rows before its sender does.</remarks>
    internal async ValueTask<OutboxRow[]> TakeAsync(DbContext context, CancellationToken cancellationToken)
    {
        if (_hasRolledBack)
        {
            HashSet<Guid> undone = await ReplyStatements
                .FindUndoneMarkersAsync(context, _marked.Keys, cancellationToken).ConfigureAwait(false);
            _discardedIds.UnionWith(undone.SelectMany(marker => _marked[marker]));
        }

        lock (_lock)
        {
            OutboxRow[] taken =
                [.. _rows.Where(row => !IsDiscarded(row.MessageId)).OrderBy(row => _places[row.MessageId])];
            if (PredecessorCheck?.Message.Envelope.Key is { } key && taken.Count(row => row.Key == key) > 1)
                PredecessorCheck = null;
            _rows.Clear();
            return taken;
        }
    }
}
