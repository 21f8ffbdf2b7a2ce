using System.Runtime.InteropServices;
using Catga.EntityFrameworkCore.Contexts;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Saves the contexts of a transaction, and knows which saves are running, whoever has begun them.</summary>
internal sealed class ContextSaver(UnitOfWork work)
{
    private const int MaxSaves = 100;

    private readonly List<DbContext> _running = [];

    /// <summary>Whether a save is calling the application's interceptors or its SaveChanges override.</summary>
    internal bool IsRunning => _running.Count > 0;

    /// <summary>How many entities were saved so far.</summary>
    internal int SavedCount { get; private set; }

    /// <summary>How many saves have failed so far.</summary>
    internal int FailureCount { get; private set; }

    private RepeatedSaveGuard Repeats => work.Guards.Get<RepeatedSaveGuard>();

    internal bool IsSaving(DbContext context) => _running.Contains(context);

    /// <summary>Starts to count the saves of a context, and returns the action that stops it.</summary>
    internal Action Watch(DbContext context)
    {
        context.SavingChanges += RecordStart;
        context.SavedChanges += RecordEnd;
        context.SaveChangesFailed += RecordEnd;
        return () =>
        {
            context.SavingChanges -= RecordStart;
            context.SavedChanges -= RecordEnd;
            context.SaveChangesFailed -= RecordEnd;
        };
    }

    /// <summary>Saves all contexts in the transaction.</summary>
    /// <param name="isLast">Whether the commit follows, so that changes which remain are lost.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    internal async Task SaveAllAsync(bool isLast, CancellationToken cancellationToken)
    {
        Repeats.HasEvents = work.HasEvents;
        bool isSaved = await SaveAsync(work.Context, cancellationToken).ConfigureAwait(false);
        if (isSaved && isLast && !work.Contexts.HasAnyJoined && work.Shared.Options.SavesFollowUpChanges
            && ScopeContexts.HasChanges(work.Context)
            && await new FollowUpChangeSaver(work.Context, work.Scope, this).RunAsync(cancellationToken)
                .ConfigureAwait(false) is { } lost)
        {
            work.Shared.LostChanges.ReportChangesAfterLastSave(work.Command, lost);
        }

        if (work.Contexts.HasAnyJoined)
            await SaveUntilUnchangedAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Saves a context. Returns false if the remaining changes are old and must not be saved twice.</summary>
    internal async Task<bool> SaveAsync(DbContext context, CancellationToken cancellationToken)
    {
        if (Repeats.IsGivenUp(context))
            return false;

        work.Guards.OnSaving(context);
        int enclosingSaves = _running.Count;
        _running.Add(context);

        // An interceptor can suppress the save, and an override can leave its changes unaccepted.
        bool isAccepted = !TrackedEntries.WithoutDetection(context, context.ChangeTracker.HasChanges);
        bool hasSucceeded = false;
        context.ChangeTracker.StateChanged += RecordAccepted;
        try
        {
            await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
            hasSucceeded = true;
            return isAccepted;
        }
        finally
        {
            CollectionsMarshal.SetCount(_running, int.Min(enclosingSaves, _running.Count));
            context.ChangeTracker.StateChanged -= RecordAccepted;
            work.Guards.OnSaved(context, hasSucceeded);
        }

        void RecordAccepted(object? sender, EntityStateChangedEventArgs change) =>
            isAccepted |= change.NewState is EntityState.Unchanged or EntityState.Detached;
    }

    // Saving one context can publish events that change another.
    private async Task SaveUntilUnchangedAsync(CancellationToken cancellationToken)
    {
        for (int round = 0; round < MaxSaves; round++)
        {
            await SaveAsync(work.Context, cancellationToken).ConfigureAwait(false);
            foreach (DbContext other in work.Contexts.Joined.ToArray())
                await SaveAsync(other, cancellationToken).ConfigureAwait(false);

            if (work.Contexts.Members.Where(ScopeContexts.HasChanges).All(Repeats.IsGivenUp))
                return;
        }

        throw new InvalidOperationException(
            $"The contexts of {work.Command.Name} still have changes after they were saved {MaxSaves} times. Check for "
            + "an interceptor that suppresses the save or changes entities afterward.");
    }

    private void RecordStart(object? sender, SavingChangesEventArgs saving) => _running.Add((DbContext)sender!);

    private void RecordEnd(object? sender, SaveChangesEventArgs end)
    {
        if (_running.LastIndexOf((DbContext)sender!) is >= 0 and int place)
            _running.RemoveAt(place);
        if (end is SavedChangesEventArgs saved)
            SavedCount += saved.EntitiesSavedCount;
        else
            FailureCount++;
    }
}
