using System.Runtime.InteropServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Prevents Catga from repeating a handler's save that left its changes pending in the context.</summary>
internal sealed class RepeatedSaveGuard(LostChangesPolicy policy, Type request) : IDisposable
{
    private readonly List<(DbContext, ChangeTracker)> _watchedContexts = [];
    private readonly Dictionary<DbContext, (EntryValueSnapshot[] Entries, bool HasFailed)> _leftovers = [];
    private readonly RewriteDetector _rewrites = new(policy, request);
    private readonly List<DbContext> _running = [];
    private bool _watchesKeys;

    /// <summary>Whether a save is calling the application's interceptors or its SaveChanges override.</summary>
    internal bool IsRunning => _running.Count > 0;

    /// <summary>How many entities were saved so far.</summary>
    internal int Count { get; private set; }

    /// <summary>How many saves have failed so far.</summary>
    internal int FailureCount { get; private set; }

    /// <summary>The keys that were generated only after code could have copied them.</summary>
    internal PrematureKeyCopyDetector Keys { get; } = new(policy);

    /// <summary>Whether the transaction has events, which may announce the changes of a failed save.</summary>
    internal bool HasEvents { get; set; }

    internal void Watch(DbContext context)
    {
        _watchedContexts.Add((context, context.ChangeTracker));
        context.ChangeTracker.Tracked += Keys.RecordAdded;
        context.ChangeTracker.StateChanged += RecordWritten;
        context.SavingChanges += OnSavingChanges;
        context.SavedChanges += RecordSuccess;
        context.SaveChangesFailed += RecordFailure;
    }

    /// <summary>Records the keys that the current save generates, because its domain events came earlier.</summary>
    internal void WatchKeys(DbContext context)
    {
        _watchesKeys = true;
        context.ChangeTracker.StateChanged -= OnStateChanged;
        context.ChangeTracker.StateChanged += OnStateChanged;
    }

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

    /// <summary>Saves a context. Returns false if the remaining changes are old and must not be saved twice.</summary>
    internal async Task<bool> SaveAsync(DbContext context, CancellationToken cancellationToken)
    {
        if (IsGivenUp(context))
            return false;

        if (_leftovers.Remove(context, out var left))
        {
            context.ChangeTracker.DetectChanges();
            TrackedEntries tracked = new(context);
            EntryValueSnapshot[] saved = left.HasFailed ? [] : [.. left.Entries.Where(entry => entry.IsSame(tracked))];
            Array.ForEach(saved, static entry => TrackerInternals.AcceptChanges(entry.Entry));
            bool isCorrected = left.HasFailed && !left.Entries.All(entry => entry.IsSame(tracked));
            EntryValueSnapshot? repeated =
                Array.Find(left.Entries, entry => TrackedEntries.IsUnsaved(tracked.FindNewest(entry.Entry)));
            if (!isCorrected && repeated is not null)
                ContextLog.SavesAgain(policy.Warnings, request.Name, repeated.Type.ClrType.Name);
        }

        _rewrites.Check(context);
        (int before, int written) = (_running.Count, _rewrites.WrittenCount);
        _running.Add(context);

        // An interceptor can suppress the save, and an override can leave its changes unaccepted.
        bool isAccepted = !TrackedEntries.WithoutDetection(context, context.ChangeTracker.HasChanges);
        EventHandler<EntityStateChangedEventArgs> noteChange = (sender, change) =>
        {
            Keys.RecordKey(sender, change);
            isAccepted |= change.NewState is EntityState.Unchanged or EntityState.Detached;
        };
        context.ChangeTracker.StateChanged += noteChange;
        try
        {
            await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
            _rewrites.RecordEnd(written);
            return isAccepted;
        }
        finally
        {
            CollectionsMarshal.SetCount(_running, int.Min(before, _running.Count));
            context.ChangeTracker.StateChanged -= noteChange;
        }
    }

    public void Dispose()
    {
        foreach ((DbContext context, ChangeTracker tracker) in _watchedContexts)
        {
            tracker.Tracked -= Keys.RecordAdded;
            tracker.StateChanged -= RecordWritten;
            context.SavingChanges -= OnSavingChanges;
            context.SavedChanges -= RecordSuccess;
            context.SaveChangesFailed -= RecordFailure;
        }
    }

    private void OnStateChanged(object? sender, EntityStateChangedEventArgs change) => Keys.RecordKey(sender, change);

    private void RecordWritten(object? sender, EntityStateChangedEventArgs change)
    {
        if (IsRunning && change.NewState == EntityState.Unchanged)
            _rewrites.RecordWritten(change.Entry);
    }

    private void OnSavingChanges(object? sender, SavingChangesEventArgs saving) => _running.Add((DbContext)sender!);

    /// <summary>Returns whether no other save of this context encloses the one that has ended.</summary>
    private bool EndSave(DbContext context)
    {
        if (_running.LastIndexOf(context) is >= 0 and int place)
            _running.RemoveAt(place);
        return !_running.Contains(context);
    }

    private void RecordSuccess(object? sender, SavedChangesEventArgs saved)
    {
        // Entity Framework raises this event after it has called the interceptors.
        var context = (DbContext)sender!;
        if (EndSave(context))
            _rewrites.RecordEnd(context);
        Count += saved.EntitiesSavedCount;
        if (_watchesKeys)
            context.ChangeTracker.StateChanged -= OnStateChanged;
        if (saved.AcceptAllChangesOnSuccess)
            _leftovers.Remove(context);
        else
            _leftovers[context] = (EntryValueSnapshot.CaptureUnsaved(context), HasFailed: false);
    }

    // Without a savepoint, a part of the failed save can still be in the transaction, and must not be committed.
    private void RecordFailure(object? sender, SaveChangesFailedEventArgs failed)
    {
        FailureCount++;
        var context = (DbContext)sender!;
        if (EndSave(context))
            _rewrites.ForgetWritten(context);
        context.ChangeTracker.StateChanged -= OnStateChanged;
        if (failed.Exception is DbUpdateException
            && context.Database is { AutoSavepointsEnabled: true, CurrentTransaction.SupportsSavepoints: true })
        {
            _leftovers[context] = (EntryValueSnapshot.CaptureUnsaved(context), HasFailed: true);
        }
    }
}
