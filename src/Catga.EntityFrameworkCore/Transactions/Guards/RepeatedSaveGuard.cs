using Catga.EntityFrameworkCore.Contexts;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Catga does not save again what the handler has already saved, or has given up saving.</summary>
/// <remarks>
/// Changes stay pending in a context after <c>SaveChangesAsync(acceptAllChangesOnSuccess: false)</c>, and after a save
/// whose error the handler has caught. If the handler changes more after that error, or has events, Catga saves all.
/// </remarks>
internal sealed class RepeatedSaveGuard(UnitOfWork work) : TransactionGuard
{
    private readonly Dictionary<DbContext, (EntryValueSnapshot[] Entries, bool HasFailed)> _leftovers = [];

    /// <summary>Whether the transaction has events, which may announce the changes of a failed save.</summary>
    internal bool HasEvents { get; set; }

    /// <summary>Called after a rollback to a savepoint, which may have undone a save.</summary>
    internal void Forget() => _leftovers.Clear();

    /// <summary>Makes the commit repeat the failed saves, because they contain another handler's changes.</summary>
    internal void ForgetFailures()
    {
        foreach (DbContext context in _leftovers.Where(each => each.Value.HasFailed).Select(each => each.Key).ToArray())
            _leftovers.Remove(context);
    }

    /// <summary>Whether the only pending changes are those of a failed save whose error the handler caught.</summary>
    internal bool IsGivenUp(DbContext context) =>
        !HasEvents && _leftovers.TryGetValue(context, out var left) && left.HasFailed
        && context.ChangeTracker.HasChanges()
        && new TrackedEntries(context) is var tracked && tracked.Unsaved.Count() == left.Entries.Length
        && left.Entries.All(entry => entry.IsSame(tracked));

    internal override Action OnBegun(DbContext context)
    {
        context.SavedChanges += RecordSuccess;
        context.SaveChangesFailed += RecordFailure;
        return () =>
        {
            context.SavedChanges -= RecordSuccess;
            context.SaveChangesFailed -= RecordFailure;
        };
    }

    internal override void OnSaving(DbContext context)
    {
        if (!_leftovers.Remove(context, out var left))
            return;

        context.ChangeTracker.DetectChanges();
        TrackedEntries tracked = new(context);
        EntryValueSnapshot[] saved = left.HasFailed ? [] : [.. left.Entries.Where(entry => entry.IsSame(tracked))];
        Array.ForEach(saved, static entry => TrackerInternals.AcceptChanges(entry.Entry));
        bool isCorrected = left.HasFailed && !left.Entries.All(entry => entry.IsSame(tracked));
        EntryValueSnapshot? repeated =
            Array.Find(left.Entries, entry => TrackedEntries.IsUnsaved(tracked.FindNewest(entry.Entry)));
        if (!isCorrected && repeated is not null)
            ContextLog.SavesAgain(work.Shared.Warnings, work.Command.Name, repeated.Type.ClrType.Name);
    }

    private void RecordSuccess(object? sender, SavedChangesEventArgs saved)
    {
        var context = (DbContext)sender!;
        if (saved.AcceptAllChangesOnSuccess)
            _leftovers.Remove(context);
        else
            _leftovers[context] = (EntryValueSnapshot.CaptureUnsaved(context), HasFailed: false);
    }

    // Without a savepoint, a part of the failed save can still be in the transaction, and must not be committed.
    private void RecordFailure(object? sender, SaveChangesFailedEventArgs failed)
    {
        var context = (DbContext)sender!;
        if (failed.Exception is DbUpdateException
            && context.Database is { AutoSavepointsEnabled: true, CurrentTransaction.SupportsSavepoints: true })
        {
            _leftovers[context] = (EntryValueSnapshot.CaptureUnsaved(context), HasFailed: true);
        }
    }
}
