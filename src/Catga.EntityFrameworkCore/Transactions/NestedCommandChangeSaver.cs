using Catga.Background;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Saves the changes of a handler's nested commands, so that the next command's queries see them.</summary>
/// <remarks>
/// A save also writes the sender's entities, which may be incomplete. So if there are any, the save waits until another
/// command begins, and if the database rejects it, the commit tries again.
/// </remarks>
internal sealed class NestedCommandChangeSaver(UnitOfWork transaction, TransactionServices shared)
{
    private readonly List<EntityEntry> _leftovers = [];
    private (Type Request, EntityEntry Entry)[] _clearedOfSenders = [];
    private DbUpdateException? _refusal;
    private Type? _clearedEntity;
    private bool _hasUsedSavepoint;

    /// <summary>Whether a command has left changes. Later commands then run one at a time, due to the save.</summary>
    internal bool HasChanges { get; private set; }

    /// <summary>Saves the changes of earlier commands. Returns the entries that are still unsaved.</summary>
    internal async Task<EntryValueSnapshot[]> BeginAsync(Type request, CancellationToken cancellationToken)
    {
        if (AreLeft() && !await TrySaveAsync(hasOthers: true, cancellationToken).ConfigureAwait(false))
            ContextLog.HidesChanges(shared.Warnings, _refusal, transaction.Request.Name, request.Name);
        return [.. FindChanged().SelectMany(EntryValueSnapshot.CaptureUnsaved)];
    }

    /// <summary>Called after a nested command has succeeded.</summary>
    /// <param name="request">The type of the command.</param>
    /// <param name="response">What its sender gets.</param>
    /// <param name="before">What <see cref="BeginAsync"/> has returned.</param>
    /// <param name="savesNow">False if the save must wait for the next command, or for the commit.</param>
    /// <param name="cancellationToken">The token of the command.</param>
    internal async Task EndAsync<TResponse>(
        Type request, TResponse response, EntryValueSnapshot[] before, bool savesNow,
        CancellationToken cancellationToken)
    {
        _clearedOfSenders = [.. _clearedOfSenders, .. FindCleared(before).Select(entry => (request, entry))];
        EntityEntry[] changed = FindChangedSince(before);
        if (changed.Length == 0)
            return;

        _leftovers.AddRange(changed);
        HasChanges = true;
        _hasUsedSavepoint |= transaction.Messages.Savepoints > 0;
        if (savesNow)
            await TrySaveAsync(hasOthers: before.Length > 0, cancellationToken).ConfigureAwait(false);
        transaction.Secondaries.Saves.Keys.RecordResponse(request, response);
    }

    /// <summary>Refuses to commit if one handler has thrown away the unsaved changes of another.</summary>
    internal void RequireNoneCleared()
    {
        // The sender may have attached its entity again.
        Func<EntityEntry, EntityEntry?>? findNewest = null;
        foreach ((Type nested, EntityEntry entry) in _clearedOfSenders)
        {
            if ((findNewest ??= CreateNewestFinder())(entry) is null)
                throw LostChangesPolicy.DescribeClearedByNested(nested, entry.Metadata.ClrType);
        }

        _ = AreLeft();

        // After a rollback to its own savepoint, the application is right to clear the context.
        if (_clearedEntity is not null && !_hasUsedSavepoint)
            throw LostChangesPolicy.DescribeCleared(transaction.Request, _clearedEntity);
    }

    /// <summary>Lists the unsaved entries that differ from those that <see cref="BeginAsync"/> returned.</summary>
    internal EntityEntry[] FindChangedSince(EntryValueSnapshot[] before) =>
    [
        .. from context in FindChanged()
           let now = new TrackedEntries(context)
           let ofSender = before.Where(each => each.IsSame(now)).Select(each => each.Entry.Entity)
               .ToHashSet(ReferenceEqualityComparer.Instance)
           from entry in now.Unsaved
           where !ofSender.Contains(entry.Entity)
           select entry,
    ];

    /// <summary>Returns an action that forgets a rolled-back attempt, so that it does not cause a later save.</summary>
    /// <param name="before">What <see cref="BeginAsync"/> has returned for the commands that are running.</param>
    internal Action CreateSavepoint(IEnumerable<EntryValueSnapshot> before)
    {
        _ = AreLeft();
        (EntityEntry[] left, bool exist, Type? cleared) = ([.. _leftovers], HasChanges, _clearedEntity);
        (Type, EntityEntry)[] clearedOfSenders = _clearedOfSenders;
        EntryValueSnapshot[][] contexts =
        [
            .. from each in before
               group each by each.Entry.Context into entries
               let tracked = entries.Where(IsTrackedIn(new(entries.Key))).ToArray()
               where tracked.Length > 0
               select tracked,
        ];
        return () =>
        {
            (HasChanges, _clearedEntity) = (exist, cleared);
            _clearedOfSenders = clearedOfSenders;
            _leftovers.Clear();
            _leftovers.AddRange(left.Select(CreateNewestFinder()).OfType<EntityEntry>());
            foreach (EntryValueSnapshot[] entries in contexts)
            {
                TrackedEntries current = new(entries[0].Entry.Context);
                Array.ForEach(entries, each => each.Follow(current));
            }
        };

        static Func<EntryValueSnapshot, bool> IsTrackedIn(TrackedEntries current) => each => each.IsTracked(current);
    }

    private IEnumerable<DbContext> FindChanged() =>
        transaction.Secondaries.Members.Where(UnsavedChangesReporter.HasChanges);

    // An entry keeps its state when the tracker is cleared, which a rollback also does.
    private IEnumerable<EntityEntry> FindCleared(EntryValueSnapshot[] before) =>
        before.Length > 0 && CreateNewestFinder() is var findNewest
            ? before.Select(each => each.Entry).Where(entry => TrackedEntries.IsUnsaved(entry)
                && findNewest(entry) is null && transaction.Scope.TrackerRepair?.IsStale(entry) != true)
            : [];

    private bool AreLeft()
    {
        if (_leftovers.Count == 0)
            return false;

        Func<EntityEntry, EntityEntry?> findNewest = CreateNewestFinder();
        _clearedEntity ??= _leftovers.Find(entry => TrackedEntries.IsUnsaved(entry) && findNewest(entry) is null
            && transaction.Scope.TrackerRepair?.IsDiscarded(entry) != true)?.Metadata.ClrType;
        _leftovers.RemoveAll(entry => !TrackedEntries.IsUnsaved(findNewest(entry)));
        return _leftovers.Count > 0;
    }

    private Func<EntityEntry, EntityEntry?> CreateNewestFinder()
    {
        Lazy<TrackedEntries[]> now =
            new(() => [.. transaction.Secondaries.Members.Select(context => new TrackedEntries(context))]);
        return entry => now.Value.Select(each => each.FindNewest(entry)).FirstOrDefault(newest => newest is not null);
    }

    private async Task<bool> TrySaveAsync(bool hasOthers, CancellationToken cancellationToken)
    {
        _refusal = null;

        // An interceptor that publishes events would do so again. And a rollback to a savepoint of the application
        // would also undo the sender's earlier changes.
        if ((transaction.Secondaries.Saves.IsRunning && transaction.EventDepth == 0)
            || (hasOthers && transaction.Messages.Savepoints > 0) || !Savepoint.IsSupported(transaction.Context))
        {
            return false;
        }

        try
        {
            using AutoSavepointSettingScope savepoints = new(transaction.Context, isEnabled: true);
            using CommitGracePeriod grace = shared.StartGracePeriod(cancellationToken);
            await transaction.SaveChangesAsync(isLast: false, grace.Token).ConfigureAwait(false);
            _leftovers.Clear();
            return true;
        }
        catch (DbUpdateException failure)
            when (transaction.State != UnitOfWorkState.Doomed && failure != transaction.EventFailure)
        {
            // The handler has not seen this error, so these changes do not count as abandoned.
            transaction.Secondaries.Saves.Forget();
            _refusal = failure;
            return false;
        }
        catch (Exception failure)
        {
            // The entities have lost their domain events, so the sender must not go on without them.
            transaction.Doom(failure);
            throw;
        }
    }
}
