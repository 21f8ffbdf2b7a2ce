using System.Transactions;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Adds many runs to their queues, all or none, in the transaction of the caller if that has one.</summary>
internal sealed class BulkInsertion(
    ApplicationDatabase database, CurrentTransaction current, PrimaryDatabaseCheck primary, RunClaimer claims)
{
    // The database ends a Catga transaction that stays idle for a whole lease while its process computes.
    private const int MaxRunsPerSave = 1_000;

    // The rows and arrays of a statement need several times the memory of its runs.
    private const int MaxRunsPerStatement = 10_000;

    // A statement of PostgreSQL can have 1 GB.
    private const long MaxCharactersInStatement = 100_000_000;

    /// <summary>Returns false if another call adds one of the runs, or changes one that is to be replaced.</summary>
    internal async Task<bool> TryAddAsync(JobChanges changes, CancellationToken cancellationToken)
    {
        UnitOfWork? transaction = current.Transaction;
        foreach (JobRun run in changes.Runs)
            transaction?.CheckForEmptyKeys($"the command {run.Message}", run.Content);
        await primary.RequireAsync(transaction?.UsesOtherDatabase, "its enqueued commands", cancellationToken)
            .ConfigureAwait(false);
        bool isAdded = await (transaction is null
            ? database.RunAsync((context, token) => AddAsync(context, changes, token), cancellationToken)
            : transaction.WriteAsync(context => AddAsync(context, changes, cancellationToken), cancellationToken))
            .ConfigureAwait(false);
        foreach (JobRun first in changes.Runs.Where(run => run.Stage == RunStage.Ready).DistinctBy(run => run.Queue))
            claims.RecordStored(first);
        return isAdded;
    }

    private async Task<bool> AddAsync(DbContext context, JobChanges changes, CancellationToken cancellationToken)
    {
        // Generated and derived IDs conflict with no other rows, unless a retry repeats the statement.
        bool canInsertAll = changes.Runs.Sum(run => (long)run.Content.Length) <= MaxCharactersInStatement
            && BatchTable.Find(context, typeof(WorkRow))?.InsertAll([]) is not null;
        bool ownsTransaction = current.Transaction is null && Transaction.Current is null;
        if (canInsertAll && changes.Runs.All(run => !run.HasOwnId))
        {
            return await (changes.Runs.Count > MaxRunsPerStatement && ownsTransaction
                ? database.RunInTransactionAsync(
                    (own, token) => InsertAllAsync(own, changes.Runs, token), cancellationToken)
                : InsertAllAsync(context, changes.Runs, cancellationToken)).ConfigureAwait(false);
        }

        ILookup<bool, JobRun> isBulk = changes.Runs.ToLookup(run => canInsertAll && run.HasDerivedId);
        changes = changes with { Runs = [.. isBulk[false]] };
        try
        {
            return ownsTransaction
                ? await database.RunInTransactionAsync(
                    async (own, token) => await SaveInPartsAsync(own, changes, token).ConfigureAwait(false)
                        && await InsertAllAsync(own, isBulk[true], token).ConfigureAwait(false),
                    cancellationToken).ConfigureAwait(false)
                : await SaveAsync(context, changes, cancellationToken).ConfigureAwait(false)
                    && await InsertAllAsync(context, isBulk[true], CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception failure)
            when (ownsTransaction && context.Dialect().Classify(failure) is DatabaseError.Deadlock)
        {
            // Calls that share only some IDs lock different rows first. Nothing is stored, so the caller can retry.
            return false;
        }
        catch (DbUpdateException failure) when (Transaction.Current is null) // A scope has no savepoints.
        {
            if (failure is DbUpdateConcurrencyException || (context.IsDuplicateKey(failure)
                ?? await ContainsAnyAsync(context, changes, cancellationToken).ConfigureAwait(false)))
            {
                return false;
            }

            throw;
        }
    }

    private async Task<bool> InsertAllAsync(
        DbContext context, IEnumerable<JobRun> runs, CancellationToken cancellationToken)
    {
        foreach (JobRun[] some in runs.Chunk(MaxRunsPerStatement))
        {
            Statement insert =
                BatchTable.Find(context, typeof(WorkRow))!.InsertAll([.. some.Select(JobChangeWriter.RowOf)])!;
            await Statement.SendAsync(context, [insert], read: null, cancellationToken).ConfigureAwait(false);

            // After a cancellation between two statements, the caller could commit a part of the runs.
            if (current.Transaction is not null || Transaction.Current is not null)
                cancellationToken = CancellationToken.None;
        }

        return true;
    }

    // Sorting prevents a deadlock between two calls with the same IDs. A duplicate batch fails before its items.
    private async Task<bool> SaveInPartsAsync(
        DbContext context, JobChanges changes, CancellationToken cancellationToken)
    {
        await SaveAsync(context, changes with { Runs = [] }, cancellationToken).ConfigureAwait(false);
        foreach (JobRun[] some in changes.Runs.OrderBy(run => (run.HasDerivedId, run.Id)).Chunk(MaxRunsPerSave))
            await SaveAsync(context, new() { Runs = some }, cancellationToken).ConfigureAwait(false);
        return true;
    }

    private static async Task<bool> ContainsAnyAsync(
        DbContext context, JobChanges changes, CancellationToken cancellationToken)
    {
        IEnumerable<Guid> ids = changes.Runs.Where(run => run.Version == 0).Select(run => run.Id);
        foreach (Guid[] some in ids.Chunk(OutboxRow.MaxParameters))
        {
            if (await context.Set<WorkRow>().AnyAsync(run => some.Contains(run.Id), cancellationToken)
                .ConfigureAwait(false))
            {
                return true;
            }
        }

        return false;
    }

    // A rejected insert keeps a shared lock on MySQL, so calls with the same IDs first compete for one row.
    private async Task<JobRun[]> InsertFirstAsync(
        DbContext context, JobChanges changes, CancellationToken cancellationToken)
    {
        if (!context.Dialect().SharesDuplicateLocks
            || changes.Runs.Where(run => run is { HasOwnId: true, HasDerivedId: false, Version: 0 })
                .MinBy(run => run.Id) is not { } first)
        {
            return [];
        }

        if (await MySqlRunLocking.TryInsertAsync(context, JobChangeWriter.RowOf(first), cancellationToken)
            .ConfigureAwait(false))
            return [first];

        if (current.Transaction is not null)
            await MySqlRunLocking.RevealAsync(context, changes.Runs.Select(JobChangeWriter.RowOf))
                .ConfigureAwait(false);
        throw new DbUpdateConcurrencyException($"A concurrent call has added the run {first.Id}.");
    }

    private async Task<bool> SaveAsync(DbContext context, JobChanges changes, CancellationToken cancellationToken)
    {
        using AutoSavepointSettingScope savepoints = new(context, isEnabled: current.Transaction is not null);
        JobRun[] first = await InsertFirstAsync(context, changes, cancellationToken).ConfigureAwait(false);
        try
        {
            await WriteAsync(changes with { Runs = [.. changes.Runs.Except(first)] }, cancellationToken)
                .ConfigureAwait(false);
            return true;
        }
        catch (Exception) when (current.Transaction is not null)
        {
            // The caller may catch the error and commit, so the row that is already written is removed.
            await WriteAsync(
                new() { RemovedRuns = [.. first.Select(run => run with { Version = 1 })] }, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        Task WriteAsync(JobChanges rows, CancellationToken cancellationToken) =>
            JobChangeWriter.List(rows) is [_, ..] list
            ? context.SaveRowsAsync([.. list], cancellationToken)
            : Task.CompletedTask;
    }
}
