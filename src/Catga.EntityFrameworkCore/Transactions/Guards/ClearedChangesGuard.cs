using Catga.EntityFrameworkCore.Contexts;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>No handler may clear the unsaved changes of another handler from the change tracker.</summary>
/// <remarks>A nested command shares the context of its sender, and both expect Catga to save for them.</remarks>
internal sealed class ClearedChangesGuard(UnitOfWork work) : TransactionGuard
{
    private (Type Nested, EntityEntry Entry)[] _ofSenders = [];
    private Type? _ofNestedCommand;
    private bool _hasUsedSavepoint;

    /// <summary>Records the changes of a sender that its nested command has cleared.</summary>
    /// <param name="nested">The type of the command, which has succeeded.</param>
    /// <param name="before">The entries that were unsaved when it began.</param>
    internal void CompareSenderChanges(Type nested, EntryValueSnapshot[] before)
    {
        if (before.Length == 0)
            return;

        // An entry keeps its state when the tracker is cleared, which a rollback also does.
        Func<EntityEntry, EntityEntry?> findNewest = work.Contexts.CreateNewestFinder();
        _ofSenders =
        [
            .. _ofSenders,
            .. from entry in before.Select(each => each.Entry)
               where TrackedEntries.IsUnsaved(entry) && findNewest(entry) is null
               where work.Scope.TrackerRepair?.IsStale(entry) != true
               select (nested, entry),
        ];
    }

    /// <summary>Records the changes of nested commands that a later handler has cleared.</summary>
    /// <param name="left">The entries that the nested commands have left unsaved.</param>
    /// <param name="findNewest">Finds the entry that tracks the entity of another one now.</param>
    internal void CompareNestedChanges(List<EntityEntry> left, Func<EntityEntry, EntityEntry?> findNewest) =>
        _ofNestedCommand ??= left.Find(entry => TrackedEntries.IsUnsaved(entry) && findNewest(entry) is null
            && work.Scope.TrackerRepair?.IsDiscarded(entry) != true)?.Metadata.ClrType;

    /// <summary>Called when a nested command has left changes.</summary>
    /// <remarks>After a rollback to its own savepoint, the application is right to clear them.</remarks>
    internal void RecordNestedChanges() => _hasUsedSavepoint |= work.Messages.Savepoints > 0;

    internal override Action PrepareUndo()
    {
        (Type, EntityEntry)[] ofSenders = _ofSenders;
        Type? ofNestedCommand = _ofNestedCommand;
        return () =>
        {
            _ofSenders = ofSenders;
            _ofNestedCommand = ofNestedCommand;
        };
    }

    internal override void OnReturned()
    {
        // The sender may have attached its entity again.
        Func<EntityEntry, EntityEntry?>? findNewest = null;
        foreach ((Type nested, EntityEntry entry) in _ofSenders)
        {
            if ((findNewest ??= work.Contexts.CreateNewestFinder())(entry) is null)
                throw DescribeClearedByNested(nested, entry.Metadata.ClrType);
        }

        work.NestedSaver.UpdateLeftovers();
        if (_ofNestedCommand is not null && !_hasUsedSavepoint)
            throw DescribeCleared(work.Command, _ofNestedCommand);
    }

    private static InvalidOperationException DescribeCleared(Type request, Type entity) => new(
        $"The handler of {request.Name} has cleared the change tracker, which contained a nested command's unsaved "
        + $"change to a {entity.Name}. Nothing was saved. Call SaveChangesAsync before ChangeTracker.Clear.");

    private static InvalidOperationException DescribeClearedByNested(Type nested, Type entity) => new(
        $"The handler of {nested.Name} has cleared the change tracker, which contained its sender's unsaved change to "
        + $"a {entity.Name}. Nothing was saved. Call SaveChangesAsync before you send {nested.Name}.");
}
