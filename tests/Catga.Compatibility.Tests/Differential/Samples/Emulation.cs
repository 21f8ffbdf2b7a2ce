using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Infrastructure;

/// <summary>Produces the <see cref="IntendedChanges"/> on the previous release. Otherwise, it does nothing.</summary>
class Emulation(Journal journal)
{
    private readonly HashSet<(RunningSend Send, bool IsInside)> _lostEdits = [];
    private readonly List<RunningSend> _inside = [];
    private bool _isSavingAgain;
    private Account? _changedDetached;

    /// <summary>The changes that the scenario has reached.</summary>
    public IntendedChanges Applied { get; private set; }

    private bool IsEnabled => journal.Scenario.EmulatesChanges;

    /// <summary>Runs a behavior or a handler of the innermost send.</summary>
    public async ValueTask<CatgaResult<T>> RunAsync<T>(bool isHandler, Func<ValueTask<CatgaResult<T>>> run)
    {
        RunningSend send = journal.Sends.Peek();
        bool isInside = isHandler || send.Command.Pipeline != Pipeline.BeforeTransaction;
        if (isHandler)
            _lostEdits.RemoveWhere(each => each.Send == send);
        bool isUndone = isInside && (!_inside.Contains(send) || (isHandler && !journal.Scenario.KeepsFailedAttempts));
        bool isWholeTransaction = journal.Sends.Count == 1 && !_inside.Contains(send);
        Account? changedBefore = isUndone && !isWholeTransaction ? _changedDetached : null;
        if (isInside)
            _inside.Add(send);

        CatgaResult<T> result;
        bool hasFailed = true;
        try
        {
            result = await run();
            hasFailed = Results.IsFailure(result);
        }
        finally
        {
            if (isInside)
                _inside.Remove(send);
            if (hasFailed && isUndone)
                _lostEdits.Remove((send, true));
            if (hasFailed && changedBefore is not null && _changedDetached is null)
                ChangeAgain(changedBefore);
        }

        // Inside the transaction, a top-level command fails later, at its commit.
        if (!hasFailed && !_inside.Contains(send) && (!isInside || !isWholeTransaction))
            RequireNoLostEdit(send, isInside);
        return result;
    }

    public void NoteCachedUpdate(Books books, Account account)
    {
        // Detecting the changes here would make Catga save them before the next nested command.
        books.ChangeTracker.AutoDetectChangesEnabled = false;
        if (IsEnabled && books.ChangeTracker.Entries().All(each => each.Entity != account))
            _changedDetached = account;
        books.ChangeTracker.AutoDetectChangesEnabled = true;
    }

    public void NoteSave() => _changedDetached = null;

    /// <summary>Follows the application's interceptor after a save.</summary>
    public async Task AfterSaveAsync(DbContext context, CancellationToken cancellationToken)
    {
        bool isCommit = journal.Sends.Count == 1 && journal.Expected.IsInCommand && _inside.Count == 0;
        if (!IsEnabled || !isCommit || _isSavingAgain)
            return;

        // The interceptor leaves only new entries, so the second save is the last one.
        if (context.ChangeTracker.HasChanges())
        {
            (Applied, _isSavingAgain) = (Applied | IntendedChanges.CommitSavesAgain, true);
            try
            {
                await context.SaveChangesAsync(cancellationToken);
            }
            finally
            {
                _isSavingAgain = false;
            }
        }

        RequireNoLostEdit(journal.Sends.Peek(), isInside: true);
    }

    /// <summary>Returns the entry that a resolution changes, or null if nothing is left to do.</summary>
    /// <param name="entry">The entry from the exception.</param>
    /// <param name="conflict">The exception.</param>
    /// <param name="resolution">What the application does with the entry.</param>
    /// <param name="resolver">The command whose behavior or handler resolves the conflict; null for the caller.</param>
    public async Task<EntityEntry?> RedirectAsync(
        EntityEntry entry, Exception conflict, Resolution resolution, RunningSend? resolver)
    {
        if (!IsEnabled)
            return entry;

        EntityEntry? tracked =
            entry.Context.ChangeTracker.Entries().FirstOrDefault(each => each.Entity == entry.Entity);
        if (tracked?.GetInfrastructure() == entry.GetInfrastructure())
            return entry;

        if (resolution == Resolution.ClientWins)
        {
            // An edit from before the attempt is still in the context, so the loop saves it in its next round.
            if (resolver is not null && (tracked is null || journal.Expected.HasRefusedEdit(entry.Entity, conflict)))
                _lostEdits.Add((resolver, _inside.Contains(resolver)));
            return entry;
        }

        // A reload still changes the object, which a command can contain.
        Applied |= IntendedChanges.UndoneEntriesAreRepaired;
        if (resolution is Resolution.ReloadAndRetry or Resolution.DatabaseWins && entry.Entity is StockItem item
            && tracked is null && (await entry.GetDatabaseValuesAsync())?.ToObject() is StockItem stored)
        {
            (item.Version, item.Notes) = (stored.Version, stored.Notes);
        }

        return tracked;
    }

    // The release reports each change of a detached entity once. The object itself is never saved.
    private void ChangeAgain(Account account)
    {
        account.Notes += ";";
        (_changedDetached, Applied) = (account, Applied | IntendedChanges.DetachedChangeFailsAgain);
    }

    private void RequireNoLostEdit(RunningSend send, bool isInside)
    {
        if (!_lostEdits.Remove((send, isInside)))
            return;

        Applied |= IntendedChanges.LostResolutionThrows;
        throw new InvalidOperationException("The resolved change cannot be saved.");
    }
}
