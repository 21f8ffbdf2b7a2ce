using System.Data;
using System.Data.Common;
using System.Diagnostics;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>
/// Batches the enqueues and claims that are outside any transaction. Those that arrive during one round trip share the
/// next one and its commit. There is no batching delay, and each caller waits for the commit. While busy, this class
/// keeps a connection open, and prepares its statements on it.
/// </summary>
/// <remarks>Its timeouts use real time, because a test clock may not advance.</remarks>
internal sealed class EnqueueAndClaimBatcher(ApplicationDatabase database)
{
    private const int MaxBatchSize = 64;
    private const int BatchesBeforePreparing = 30;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMilliseconds(50);

    // The pool must be able to replace the connection, for example after a failover.
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly List<Request> _waitingRequests = [];
    private TaskCompletionSource? _requestArrived;

    /// <summary>Identifies the loop that sends the next requests; null while there is none.</summary>
    private object? _sender;

    /// <summary>
    /// Sends statements that never wait for a row, and that do no harm if a retry repeats them. <paramref name="read"/>
    /// is null if they have no rows.
    /// </summary>
    /// <returns>False if the caller has to send them alone.</returns>
    internal async Task<bool> TrySendAsync(
        Statement[] statements, Func<DbDataReader, Task>? read, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        Request request = new(statements, read);
        object? awaited;
        lock (_lock)
        {
            _waitingRequests.Add(request);
            _requestArrived?.TrySetResult();
            if (_sender is null)
                ReplaceSender(sender: null);
            awaited = _sender;
        }

        // This wait ignores cancellation, so that a stopping worker still gets its claimed runs and can release them.
        await ((Task)request.Task).WaitAsync(ResponseTimeout, TimeProvider.System, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            // An unresponsive connection blocks only the callers of one batch.
            if (!request.Task.IsCompleted && _waitingRequests.Remove(request))
            {
                ReplaceSender(awaited);
                return false;
            }
        }

        return await request.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    // The new loop does not inherit the execution context of a caller.
    private void ReplaceSender(object? sender)
    {
        lock (_lock)
        {
            if (_sender != sender)
                return;

            _sender = _waitingRequests.Count > 0 ? new object() : null;
            if (_sender is not null)
                ThreadPool.UnsafeQueueUserWorkItem(next => _ = ServeAsync(next), _sender, preferLocal: false);
        }
    }

    private async Task ServeAsync(object sender)
    {
        try
        {
            AsyncServiceScope scope = database.Open(out DbContext context);
            await using (scope.ConfigureAwait(false))
                await SendAllAsync(context, sender).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // Each caller then sends its own statements, and handles the failure under its execution strategy.
            TakeBatch(sender).ForEach(request => request.SetResult(false));
        }

        ReplaceSender(sender);
    }

    private async Task SendAllAsync(DbContext context, object sender)
    {
        await TableSchemaCheck.ConnectAsync(context, CancellationToken.None).ConfigureAwait(false);
        var dialect = (IBatchDialect)context.Dialect();
        DbConnection connection = context.Database.GetDbConnection();
        long start = Stopwatch.GetTimestamp();
        bool prepares = false;
        try
        {
            for (int sent = 1; Stopwatch.GetElapsedTime(start) < ConnectionLifetime; sent++)
            {
                if (await WaitAsync(sender).ConfigureAwait(false) is not { Count: > 0 } requests
                    || !await SendAsync(context, requests, prepares).ConfigureAwait(false))
                {
                    break;
                }

                if (sent == BatchesBeforePreparing && dialect.BeginPreparing(connection) is { } setup)
                    prepares =
                        await context.ExecuteInSessionAsync(setup, CancellationToken.None).ConfigureAwait(false) is 1;
            }

            ReplaceSender(sender);
            if (prepares && connection.State == ConnectionState.Open)
                dialect.EndPreparing(connection);
        }
        finally
        {
            await context.Database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }

    private static async Task<bool> SendAsync(DbContext context, List<Request> requests, bool prepares)
    {
        bool isSent = false;
        try
        {
            using DbBatch batch = Statement.CreateBatch(context, requests.SelectMany(request => request.Statements));
            if (prepares)
                await batch.PrepareAsync().ConfigureAwait(false);
            isSent = true;
            await Statement.RunAsync(batch, requests[^1].Read, CancellationToken.None).ConfigureAwait(false);
            requests.ForEach(request => request.SetResult(true));
            return true;
        }
        catch (Exception failure)
        {
            // An error has rolled back the whole batch, but must fail only the caller whose row caused it.
            try
            {
                bool isUndone = !isSent || (failure is DbException { SqlState: not null }
                    && !CommitFailureClassifier.IsOpen(failure, context.Database.GetDbConnection()));
                if (isUndone || (context.Dialect().Classify(failure) == DatabaseError.Transient
                    && context.Database.CreateExecutionStrategy().RetriesOnFailure))
                {
                    requests.ForEach(request => request.SetResult(false));
                }
            }
            finally
            {
                requests.ForEach(request => request.TrySetException(failure));
            }

            return false;
        }
    }

    private async ValueTask<List<Request>> WaitAsync(object sender)
    {
        Task arrived = Task.CompletedTask;
        lock (_lock)
        {
            if (_waitingRequests.Count == 0 && _sender == sender)
                arrived = (_requestArrived = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }

        // Yielding lets the callers that were just completed run first, so that they can join the batch.
        await arrived.WaitAsync(IdleTimeout, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        return TakeBatch(sender);
    }

    // One claim goes last, so it sees the new runs, and holds no locks if this process freezes while sending the batch.
    private List<Request> TakeBatch(object sender)
    {
        lock (_lock)
        {
            List<Request> taken = _sender != sender ? [] :
            [
                .. _waitingRequests.Where(request => request.Read is null).Take(MaxBatchSize),
                .. _waitingRequests.Where(request => request.Read is not null).Take(1),
            ];
            _waitingRequests.RemoveAll(taken.Contains);
            return taken;
        }
    }

    private sealed class Request(Statement[] statements, Func<DbDataReader, Task>? read)
        : TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        internal Statement[] Statements => statements;

        internal Func<DbDataReader, Task>? Read => read;
    }
}
