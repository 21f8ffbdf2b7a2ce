using Catga.Background;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>The changes of a nested command are saved before the next one begins, so that it can query them.</summary>
/// <remarks>
/// A save also writes the sender's entities, which may be incomplete. So only without those does the save follow the
/// command at once. If the database rejects a save, the commit tries again.
/// </remarks>
internal sealed class NestedCommandChangeSaver(UnitOfWork transaction)
{
    private readonly List<EntityEntry> _leftovers = [];
    private DbUpdateException? _refusal;

    /// <summary>Whether a command has left changes. Later commands then run one at a time, due to the save.</summary>
    internal bool HasChanges { get; private set; }

    private ClearedChangesGuard ClearedChanges => transaction.Guards.Get<ClearedChangesGuard>();

    /// <summary>Saves the changes of earlier commands. Returns the entries that are still unsaved.</summary>
    internal async Task<EntryValueSnapshot[]> BeginAsync(Type request, CancellationToken cancellationToken)
    {
        UpdateLeftovers();
        if (_leftovers.Count > 0 && !await TrySaveAsync(hasOthers: true, cancellationToken).ConfigureAwait(false))
            ContextLog.HidesChanges(transaction.Shared.Warnings, _refusal, transaction.Request.Name, request.Name);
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
        ClearedChanges.CompareSenderChanges(request, before);
        EntityEntry[] changed = FindChangedSince(before);
        if (changed.Length == 0)
            return;

        _leftovers.AddRange(changed);
        HasChanges = true;
        ClearedChanges.RecordNestedChanges();
        if (savesNow)
            await TrySaveAsync(hasOthers: before.Length > 0, cancellationToken).ConfigureAwait(false);
        transaction.Guards.Get<KeyCopyGuard>().RecordResponse(request, response);
    }

    /// <summary>Forgets the changes of nested commands that are saved or cleared by now.</summary>
    internal void UpdateLeftovers()
    {
        if (_leftovers.Count == 0)
            return;

        Func<EntityEntry, EntityEntry?> findNewest = transaction.Contexts.CreateNewestFinder();
        ClearedChanges.CompareNestedChanges(_leftovers, findNewest);
        _leftovers.RemoveAll(entry => !TrackedEntries.IsUnsaved(findNewest(entry)));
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
        UpdateLeftovers();
        EntityEntry[] left = [.. _leftovers];
        bool hadChanges = HasChanges;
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
            HasChanges = hadChanges;
            _leftovers.Clear();
            _leftovers.AddRange(left.Select(transaction.Contexts.CreateNewestFinder()).OfType<EntityEntry>());
            foreach (EntryValueSnapshot[] entries in contexts)
            {
                TrackedEntries current = new(entries[0].Entry.Context);
                Array.ForEach(entries, each => each.Follow(current));
            }
        };

        static Func<EntryValueSnapshot, bool> IsTrackedIn(TrackedEntries current) => each => each.IsTracked(current);
    }

    private IEnumerable<DbContext> FindChanged() =>
        transaction.Contexts.Members.Where(UnsavedChangesReporter.HasChanges);

    private async Task<bool> TrySaveAsync(bool hasOthers, CancellationToken cancellationToken)
    {
        _refusal = null;

        // An interceptor that publishes events would do so again. And a rollback to a savepoint of the application
        // would also undo the sender's earlier changes.
        if ((transaction.Saver.IsRunning && transaction.EventDepth == 0)
            || (hasOthers && transaction.Messages.Savepoints > 0) || !Savepoint.IsSupported(transaction.Context))
        {
            return false;
        }

        try
        {
            using AutoSavepointSettingScope savepoints = new(transaction.Context, isEnabled: true);
            using CommitGracePeriod grace = transaction.Shared.StartGracePeriod(cancellationToken);
            await transaction.SaveChangesAsync(isLast: false, grace.Token).ConfigureAwait(false);
            _leftovers.Clear();
            return true;
        }
        catch (DbUpdateException failure) when (transaction.State != UnitOfWorkState.Doomed
            && failure != transaction.Guards.Get<DomainEventGuard>().Failure)
        {
            // The handler has not seen this error, so these changes do not count as abandoned.
            transaction.Guards.Get<RepeatedSaveGuard>().Forget();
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
