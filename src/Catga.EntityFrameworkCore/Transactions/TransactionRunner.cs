using Catga.Dispatch;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.Execution;
using Catga.Outbox;
using Catga.ResultTypes;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Runs handlers with <c>[Transactional]</c> in transactions of the application's context.</summary>
/// <remarks>
/// This class decides what belongs to a command, as docs/design/ownership.md describes: a separate transaction, a
/// savepoint in that of its caller, or a savepoint in that of the handler that has sent it.
/// </remarks>
/// <param name="context">The context of the scope, which the handler also gets.</param>
/// <param name="shared">The services that all scopes share.</param>
/// <param name="services">The services of the scope.</param>
internal sealed class TransactionRunner(DbContext context, TransactionServices shared, IServiceProvider services)
    : ITransactionRunner, IAttemptRunner
{
    private readonly SendSequence _scope = new(outer: null);
    private readonly AsyncLocal<SendSequence?> _sender = new();
    private readonly AsyncLocal<int> _joinedAround = new();
    private readonly ScopeContexts _contexts = services.GetRequiredService<ScopeContexts>();
    private int _joinedCount;

    private bool HasSavepoints => Savepoint.IsSupported(context);

    private bool SavesNested => shared.Options.SavesNestedCommands;

    /// <summary>Whether no command without a savepoint runs beside this one and its senders.</summary>
    private bool IsAlone => Volatile.Read(ref _joinedCount) == _joinedAround.Value;

    public async ValueTask<CatgaResult<TResponse>> RunAsync<TState, TResponse>(
        Type requestType,
        Func<TState, CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        TState state,
        CancellationToken cancellationToken)
    {
        object? request = (state as IHasRequest)?.Request;
        if (FindOuter() is { } sending && request is not null)
            sending.CheckForEmptyKeys($"the command {requestType.Name}", request);
        if (FindOuter() is { NestedSaver.HasChanges: false } enclosing && !HasSavepoints)
            return await JoinAsync(enclosing, requestType, handler, state, cancellationToken).ConfigureAwait(false);

        // A context is not thread-safe, so the commands that one sender starts in parallel run one at a time.
        SendSequence sender = (_sender.Value ?? _scope).RunningSequence;
        SendSequence own = _sender.Value = new(sender);
        int conflicts = int.MaxValue;
        try
        {
            await sender.Follow(own).WaitAsync(cancellationToken).ConfigureAwait(false);
            conflicts = _contexts.ConflictCount;
            _contexts.Conflicts?.RecordRetry(requestType, request);
            if (FindOuter() is { } outer)
            {
                return HasSavepoints
                    ? await NestAsync(outer, requestType, request, handler, state, cancellationToken)
                        .ConfigureAwait(false)
                    : await JoinAsync(outer, requestType, handler, state, cancellationToken).ConfigureAwait(false);
            }

            RunningCommand? command =
                shared.Commands.FindOwn(requestType, isNested: shared.Current.Transaction is not null);
            using ExecutionStrategyRunner<TState, TResponse> runner =
                new(context, shared, services, _contexts, requestType, command, handler, state) { Request = request };
            PrepareRetry(runner.Caller, request);
            return await runner.RunAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DbUpdateConcurrencyException)
        {
            _contexts.Conflicts?.RecordFailure(conflicts, request);
            throw;
        }
        finally
        {
            own.SetResult();
        }
    }

    public async ValueTask<CatgaResult<TResponse>> RunAsync<TResponse>(
        HandlerAttempt attempt,
        Func<CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        CancellationToken cancellationToken)
    {
        // Nested commands without savepoints can run in parallel, so none of them can be undone alone.
        UnitOfWork? work = FindOuter();
        if (work is null || _joinedAround.Value > 0 || !context.IsRelational())
        {
            CatgaResult<TResponse> result = default;
            try
            {
                return result = await handler(cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                if (!result.IsSuccess)
                    work?.Guards.Get<FailedAttemptGuard>().Record(attempt.RequestType);
            }
        }

        _contexts.Conflicts?.RecordRetry(attempt.RequestType, message: null);

        // Only a retry needs its request as it was. A caller that gets the failure sees what the handler has set.
        SendSequence command = _sender.Value!;
        command.Undone?.RestoreRequest();
        command.Undone = null;
        UnitOfWorkCheckpoint checkpoint = new(work, attempt.RequestType, attempt);
        checkpoint.OnUndone = attempt.DiscardMessages + work.NestedSaver.CreateSavepoint(command.Unsaved);
        checkpoint.Entities.OnFailed = () => command.Undone = checkpoint.Entities;
        return await checkpoint.RunAsync(handler, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads the contexts of the scope, unless a command that was sent in parallel is using them.</summary>
    internal void Inspect(Action read)
    {
        SendSequence sender = (_sender.Value ?? _scope).RunningSequence;
        SendSequence own = new(sender);
        try
        {
            if (sender.Follow(own).IsCompleted)
                read();
        }
        finally
        {
            own.SetResult();
        }
    }

    // Each attempt of [Retry] is a separate command, whose save can take the events of the entities in its request.
    private void PrepareRetry(CallerEntitySnapshot entities, object? request)
    {
        if (!_contexts.HasRetried || request is null
            || !_contexts.Retried.TryGetValue(request, out CallerEntitySnapshot? failed))
        {
            return;
        }

        failed?.RestoreRequest();
        entities.Request = request;
        entities.OnFailed = () => _contexts.Retried.TryUpdate(request, entities, failed);
    }

    private UnitOfWork? FindOuter() =>
        shared.Current.Transaction is { } outer && ReferenceEquals(outer.Context, context) ? outer : null;

    // If the request fails, its changes can only be undone together with those of the handler that has sent it.
    private async ValueTask<CatgaResult<TResponse>> JoinAsync<TState, TResponse>(
        UnitOfWork outer,
        Type requestType,
        Func<TState, CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        TState state,
        CancellationToken cancellationToken)
    {
        bool hasFailed = true;
        Interlocked.Increment(ref _joinedCount);
        _joinedAround.Value++;
        try
        {
            _contexts.OnHandling?.Invoke(requestType);
            await outer.RequireAsync(cancellationToken).ConfigureAwait(false);

            // A failure in a result type prevents the sender's commit only if the command changed data.
            bool compares = SavesNested || ResultType.For<TResponse>.Type is not null;
            EntryValueSnapshot[]? before = compares && IsAlone && shared.Inspector.UsesContext(requestType)
                ? await outer.NestedSaver.BeginAsync(requestType, cancellationToken).ConfigureAwait(false)
                : null;
            await KeyLock.TakeAsync(outer, shared.Commands, requestType, cancellationToken).ConfigureAwait(false);
            int saved = outer.Saver.SavedCount;
            CatgaResult<TResponse> result = await handler(state, cancellationToken).ConfigureAwait(false);
            before = IsAlone ? before : null;
            if (result.FindError(requestType) is not null)
            {
                // A sender can go on after a failure in a result type, unless the command has changed something.
                hasFailed = !result.IsSuccess || (before is not null
                    && (outer.Saver.SavedCount > saved
                        || outer.NestedSaver.FindChangedSince(before).Length > 0));
                return result;
            }

            // The save is deferred, because parallel commands that have not started yet would collide with it.
            CancellationRule.Check(shared.Catalog, requestType, cancellationToken);
            hasFailed = false;
            if (before is not null && SavesNested)
            {
                await outer.NestedSaver.EndAsync(requestType, result.Value, before, savesNow: false, cancellationToken)
                    .ConfigureAwait(false);
            }

            return result;
        }
        finally
        {
            Interlocked.Decrement(ref _joinedCount);
            if (hasFailed)
                outer.Guards.Get<FailedNestedCommandGuard>().Record(requestType);
        }
    }

    private async ValueTask<CatgaResult<TResponse>> NestAsync<TState, TResponse>(
        UnitOfWork outer,
        Type requestType,
        object? request,
        Func<TState, CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        TState state,
        CancellationToken cancellationToken)
    {
        await shared.Commands.Nest(requestType);
        _contexts.OnHandling?.Invoke(requestType);
        EntryValueSnapshot[]? before = SavesNested && shared.Inspector.UsesContext(requestType)
            ? await outer.NestedSaver.BeginAsync(requestType, cancellationToken).ConfigureAwait(false)
            : null;
        _sender.Value!.UnsavedAtStart = before ?? [];
        int replies = outer.Replies.Count;
        int conflicts = _contexts.ConflictCount;
        int failures = outer.Saver.FailureCount;
        UnitOfWorkCheckpoint checkpoint =
            new(outer, requestType, attempt: null) { OnUndone = outer.NestedSaver.CreateSavepoint([]) };
        PrepareRetry(checkpoint.Entities, request);
        CatgaResult<TResponse> result = await checkpoint.RunAsync(
            async token =>
            {
                await KeyLock.TakeAsync(outer, shared.Commands, requestType, token).ConfigureAwait(false);
                CatgaResult<TResponse> handled = await handler(state, token).ConfigureAwait(false);
                if (handled.FindError(requestType) is not null)
                    return handled;

                CancellationRule.Check(shared.Catalog, requestType, token);
                _contexts.Conflicts?.RequireNoneResolved(conflicts);
                return handled;
            },
            cancellationToken).ConfigureAwait(false);
        if (result.FindError(requestType) is not null)
        {
            await outer.Replies.StoreFailedResultAsync(result, cancellationToken).ConfigureAwait(false);
            return result;
        }

        // The sender has not seen the error of such a save, so its changes do not count as abandoned.
        if (before is { Length: > 0 } && outer.Saver.FailureCount > failures)
            outer.Guards.Get<RepeatedSaveGuard>().ForgetFailures();
        if (!SavesNested)
            outer.Guards.Get<KeyCopyGuard>().RecordResponse(requestType, result.Value);
        if (before is not null)
        {
            bool savesNow = before.Length == 0 || outer.Replies.Count > replies;
            await outer.NestedSaver.EndAsync(requestType, result.Value, before, savesNow, cancellationToken)
                .ConfigureAwait(false);
        }

        // The sender can change the response, so the reply does not wait for the commit.
        await outer.Replies.CompleteAsync(outer.Replies.Take(replies).Begun, CancellationToken.None)
            .ConfigureAwait(false);
        return result;
    }

    /// <summary>The scope, or a running handler. Its task completes when the handler has ended.</summary>
    private sealed class SendSequence(SendSequence? outer)
        : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        private readonly Lock _lock = new();
        private Task _lastSend = Task.CompletedTask;

        /// <summary>The entities from before the last attempt of the handler, if it was undone.</summary>
        internal CallerEntitySnapshot? Undone { get; set; }

        /// <summary>The entries that were unsaved when the nested command began.</summary>
        internal EntryValueSnapshot[] UnsavedAtStart { get; set; } = [];

        internal IEnumerable<EntryValueSnapshot> Unsaved => UnsavedAtStart.Concat(outer?.Unsaved ?? []);

        /// <summary>Work that a handler has left running belongs to the sender of that handler.</summary>
        internal SendSequence RunningSequence => Task.IsCompleted ? outer!.RunningSequence : this;

        /// <summary>Queues a command. The returned task completes when the earlier commands have ended.</summary>
        internal Task Follow(SendSequence next)
        {
            lock (_lock)
            {
                Task before = _lastSend;
                _lastSend = before.IsCompleted ? next.Task : Task.WhenAll(before, next.Task);
                return before;
            }
        }
    }
}
