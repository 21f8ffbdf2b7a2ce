using Catga.Cluster;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Inbox;
using Catga.Outbox;
using Catga.Store.Inboxes;
using Catga.Store.Machine;
using Catga.Store.State;
using Catga.Store.Transactions;

namespace Catga.Store.Adapters;

/// <summary>Runs handlers with <c>[Transactional]</c> in transactions of the replicated store.</summary>
/// <remarks>
/// If another node has forwarded the command, its reply is recorded in the same transaction. If the command is sent
/// again, the caller gets the recorded reply, even from another leader. If two attempts run at the same time, only one
/// of them can commit.
/// </remarks>
internal sealed class TransactionalHandlerRunner(
    StoreTransactionRunner runner,
    AmbientStoreTransaction current,
    CommandScope commands,
    StoreLogClient log,
    IStoreSerializer serializer,
    IOptions<StoreOptions> options,
    RouteCatalog catalog)
    : ITransactionRunner, IAttemptRunner, IRecordsReplies
{
    public ValueTask<CatgaResult<TResponse>> RunAsync<TState, TResponse>(
        Type requestType,
        Func<TState, CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        TState state,
        CancellationToken cancellationToken)
    {
        // During a rolling upgrade, a command with an ID commits separately, as it does on the older members.
        if (current.Transaction is { } outer
            && !(requestType.IsAssignableTo(typeof(IIdentified)) && StoreFormat.HasOlderMember(log.Status)))
        {
            return JoinAsync(outer, requestType, token => handler(state, token), cancellationToken);
        }

        return commands.FindOwn(requestType, isNested: current.Transaction is not null) is { } command
            ? RunCommandAsync(command, handler, state, cancellationToken)
            : runner.RunAsync(requestType, (_, token) => handler(state, token), cancellationToken);
    }

    public async ValueTask<CatgaResult<TResponse>> RunAsync<TResponse>(
        HandlerAttempt attempt,
        Func<CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        CancellationToken cancellationToken)
    {
        Action? undo = current.Transaction?.CreateSavepoint() + attempt.DiscardMessages;
        try
        {
            CatgaResult<TResponse> result = await handler(cancellationToken).ConfigureAwait(false);
            if (result.FindError(attempt.RequestType) is null)
                undo = null;
            return result;
        }
        finally
        {
            if (!attempt.HasOverlapped)
                undo?.Invoke();
        }
    }

    private async ValueTask<CatgaResult<TResponse>> JoinAsync<TResponse>(
        StoreTransaction outer,
        Type requestType,
        Func<CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        CancellationToken cancellationToken)
    {
        async ValueTask<CatgaResult<TResponse>> HandleAsync()
        {
            CatgaResult<TResponse> result = await handler(cancellationToken).ConfigureAwait(false);
            if (result.FindError(requestType) is null)
                CancellationRule.Check(catalog, requestType, cancellationToken);
            return result;
        }

        await commands.Nest(requestType);

        // A command that outlives the handler of its sender gets its own transaction.
        return await outer.Nested.RunAsync(requestType, HandleAsync, cancellationToken).ConfigureAwait(false)
            ?? await runner.RunAsync(requestType, (_, token) => handler(token), cancellationToken)
                .ConfigureAwait(false);
    }

    private async ValueTask<CatgaResult<TResponse>> RunCommandAsync<TState, TResponse>(
        RunningCommand command,
        Func<TState, CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        TState state,
        CancellationToken cancellationToken)
    {
        command.Reach(CommandProgress.InTransaction);
        bool mayHaveRun = GetDeduplication(command) is { MayHaveRun: true };

        // To find the reply of an earlier attempt, this node must first apply everything that earlier leaders have
        // committed. After a quorum has confirmed this leader, earlier leaders can commit nothing else.
        if (mayHaveRun
            && await log.ConfirmReadAsync(ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false)
                is not null)
        {
            return command.Withdraw();
        }

        CatgaError? handlerError = null;
        CatgaResult<TResponse> result = await runner.RunAsync(
            command.MessageType,
            async (transaction, token) =>
            {
                CatgaResult<TResponse> answer = await FindOrHandleAsync(command, handler, state, transaction, token)
                    .ConfigureAwait(false);
                handlerError = answer.Error;
                return answer;
            },
            cancellationToken).ConfigureAwait(false);
        if (ReferenceEquals(result.Error, handlerError))
        {
            if (IsFinal(command, result.FindError(command.MessageType)))
                command.Reach(CommandProgress.Answered);
            return result;
        }

        // The transaction was not committed, so nothing has changed. Another attempt is useful if another node leads,
        // and necessary if an earlier one may have run.
        return command.Progress == CommandProgress.InTransaction
            && (mayHaveRun || result.Error?.Code is ClusterErrorCodes.NotLeader or ClusterErrorCodes.NoLeader)
                ? command.Withdraw()
                : result;
    }

    private async ValueTask<CatgaResult<TResponse>> FindOrHandleAsync<TState, TResponse>(
        RunningCommand command,
        Func<TState, CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        TState state,
        StoreTransaction transaction,
        CancellationToken cancellationToken)
    {
        async ValueTask<CatgaResult<TResponse>> HandleAsync()
        {
            CatgaResult<TResponse> result = await handler(state, cancellationToken).ConfigureAwait(false);
            if (result.FindError(command.MessageType) is not null)
                return result;

            command.CheckSuccess?.Invoke();
            return command.EndRun is not { } end || await end(result.Value).ConfigureAwait(false)
                ? result
                : command.Withdraw();
        }

        if (GetDeduplication(command) is not { } deduplication)
            return await HandleAsync().ConfigureAwait(false);

        byte[] key = ReplyFormat.KeyOf(deduplication.Key);
        if (FindReply(deduplication.Key, key, transaction.State) is var (recordedKey, reply))
        {
            command.Reach(CommandProgress.Answered);
            return Read<TResponse>(command, recordedKey, reply);
        }

        if (FindRefusal(command, deduplication, key, transaction.State) is { } refusal)
            return refusal;

        CatgaResult<TResponse> answer = await HandleAsync().ConfigureAwait(false);
        if (IsFinal(command, answer.FindError(command.MessageType)))
            transaction.RecordCommand(
                Write(deduplication, key, answer), deduplication.MayHaveRun || deduplication.IsOfEvent);
        return answer;
    }

    private (InboxKey Key, StoredReply Reply)? FindReply(InboxKey key, byte[] storedKey, StoreState state) =>
        ReplyTable.Commands.Find(storedKey, state, log.Time) is { } own ? (key, own)
        : key.Alternate is { } alternate
            && ReplyTable.Commands.Find(ReplyFormat.KeyOf(alternate), state, log.Time) is { } reply
            && ReplyFormat.CheckDigest(alternate, reply.Digest.Span, reply.Reply.Span, serializer)?.Code
                != ClusterErrorCodes.IdReused
            ? (alternate, reply)
        : null;

    private static DeduplicationContext? GetDeduplication(RunningCommand command) =>
        command.FindRecording(endsRun: command.EndRun is not null);

    /// <summary>Whether every attempt must get this result.</summary>
    private static bool IsFinal(RunningCommand command, CatgaError? error) =>
        error is null || (GetDeduplication(command) is not null && command.RecordsError(error));

    /// <summary>Returns an error if an earlier attempt may have run and its reply may have been removed.</summary>
    private CatgaError? FindRefusal(
        RunningCommand command, DeduplicationContext deduplication, byte[] key, StoreState state)
    {
        if (!deduplication.History.MayBeIncomplete(ReplyTable.Commands.FindLastRemoval(state))
            || ReplyTable.FindHandled(key, state, log.Time) is not null)
        {
            return null;
        }

        // If the command cannot have run, it was delayed for a long time, or its sender's commit index is stale.
        return deduplication.MayHaveRun
            ? ClusterErrors.OutcomeUnknown(
                command.Context.CommandId, "The responses from the time of the first attempt are no longer stored.")
            : command.Withdraw();
    }

    private CatgaResult<TResponse> Read<TResponse>(RunningCommand command, InboxKey key, StoredReply reply)
    {
        if (ReplyFormat.CheckDigest(key, reply.Digest.Span, reply.Reply.Span, serializer) is { } reused)
            return reused;
        return reply.Reply.IsEmpty
            ? ClusterErrors.OutcomeUnknown(
                command.Context.CommandId,
                "The command was executed before, but its response was not stored, because it was larger than "
                + "StoreOptions.MaxReplyBytes.")
            : ReplyFormat.Read<TResponse>(reply.Reply.Span, serializer);
    }

    private RecordedReply Write<TResponse>(
        DeduplicationContext deduplication, byte[] key, CatgaResult<TResponse> answer)
    {
        byte[] reply = ReplyFormat.Write(deduplication.Key, answer, serializer);
        reply = reply.Length <= options.Value.MaxReplyBytes ? reply : [];
        return new()
        {
            Kind = ReplyKind.Command,
            Key = key,
            Digest = ReplySuffix.Toggle(deduplication.Key.Digest.Span, reply),
            Reply = reply,
            Window = options.Value.ReplyWindow,
            MaxBytes = options.Value.InternalReplyBytes,
        };
    }
}
