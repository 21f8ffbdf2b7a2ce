using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Monitors the entries of concurrency exceptions whose commands or attempts were rolled back.</summary>
/// <remarks>
/// An application can resolve such an entry and save it, as it would without Catga. That save writes nothing, because
/// the context has forgotten the entry. If the handler runs again, it repeats the change instead.
/// </remarks>
internal sealed class RolledBackConflictMonitor(DetachedEntityMonitor detached)
{
    private readonly List<RolledBackConflict> _open = [];

    /// <summary>The number of conflicts so far, including those that are no longer monitored.</summary>
    internal int Count { get; private set; }

    /// <summary>Starts monitoring an entry after the rollback.</summary>
    /// <param name="rejected">The values of the entry before the rollback.</param>
    /// <param name="request">The type of the request that was rolled back.</param>
    internal void Watch(EntryValueSnapshot rejected, Type request)
    {
        // An exception can pass several rollbacks, and only the first one has seen the rejected values.
        RolledBackConflict? conflict = _open.Find(each => each.Entry.AsUpdateEntry() == rejected.Entry.AsUpdateEntry());
        if (conflict is null)
            _open.Add(conflict = new(rejected) { Request = request });

        (conflict.Request, conflict.Number) = (request, ++Count);
        conflict.Origin = detached.Forget(rejected.Entry.Entity) ?? conflict.Origin;
        conflict.RecordRestored();
        rejected.Entry.Context.SavingChanges -= Check;
        rejected.Entry.Context.SavingChanges += Check;
    }

    /// <summary>Called for a failed request, after Catga has reloaded the entities that its sender tracks.</summary>
    internal void RecordFailure(int earlier, object? message)
    {
        foreach (RolledBackConflict conflict in _open.FindAll(each => each.Number > earlier))
        {
            conflict.Message = message;
            conflict.RecordRestored();
        }
    }

    /// <summary>Removes a conflict after the application has reloaded its tracked entity.</summary>
    internal void End(EntityEntry entry) =>
        _open.RemoveAll(each => each.Entry.AsUpdateEntry() == entry.AsUpdateEntry());

    /// <summary>Removes the resolved conflicts of rolled-back code, because that code reports no success.</summary>
    internal void RecordRollback(int earlier) => _open.RemoveAll(each => each.Number > earlier && each.IsResolved);

    /// <summary>Removes the conflicts that have failed their command, so that they do not fail later ones.</summary>
    internal void EndRefused(int earlier) => _open.RemoveAll(each => each.Number > earlier && each.IsRefused);

    /// <summary>Removes the conflicts of a request whose handler runs again.</summary>
    /// <param name="request">The type of the request.</param>
    /// <param name="message">The request if it is sent again; null for a retry inside its transaction.</param>
    internal void RecordRetry(Type request, object? message)
    {
        // Another request of the same type does not repeat a change that the application still expects.
        foreach (RolledBackConflict conflict in _open.FindAll(
            each => each.Request == request && (Equals(each.Message, message) || !each.IsResolved)))
        {
            _open.Remove(conflict);
            if (!ScopeContexts.IsAlive(conflict.Entry.Context))
                continue;

            if (conflict.Origin is { } origin)
                detached.Watch(conflict.Entry, request, origin);
            else
                conflict.ApplyOriginalValues();
        }
    }

    /// <summary>Throws an exception if a command would succeed without the change of a resolved conflict.</summary>
    /// <param name="earlier">The value of <see cref="Count"/> when the command began.</param>
    internal void RequireNoneResolved(int earlier)
    {
        if (_open.Find(each => each.Number > earlier && each.IsResolved && !each.IsRepeated()) is not { } lost)
            return;

        _open.Remove(lost);
        throw new InvalidOperationException(
            $"A concurrency conflict on a {lost.Entry.Metadata.ClrType.Name} was resolved after Catga had rolled back "
            + $"the handler of {lost.Request.Name}, so the change cannot be saved. Resolve the conflict in the "
            + "handler, or run the handler again. To discard the change, call ReloadAsync. To report the conflict or "
            + "write the row with ExecuteUpdate, read GetDatabaseValuesAsync, but do not set the entry's values.");
    }

    private void Check(object? context, SavingChangesEventArgs saving)
    {
        foreach (RolledBackConflict conflict in _open.FindAll(each => ReferenceEquals(each.Entry.Context, context)))
        {
            if (conflict.IsRepeated())
            {
                _open.Remove(conflict);
            }
            else if (conflict.IsResolved)
            {
                conflict.IsRefused = true;
                throw LostChangesPolicy.DescribeDetached(conflict.Request, conflict.Entry.Metadata.ClrType);
            }
        }
    }
}
