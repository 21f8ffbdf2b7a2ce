using Catga.Cluster.Forwarding.Sending;
using Catga.Cluster.Leadership;
using Catga.Execution;
using Catga.Inbox;
using Catga.Redelivery;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>Passes the commands that are sent on the leader through its <see cref="ResponseCache"/>.</summary>
/// <remarks>The first sender gets the handler's own result or exception. Only a duplicate gets a copy.</remarks>
internal sealed class LocalReplyCache(
    CommandTargets targets,
    RecordedReplyPolicy recordedReplies,
    CommandCallerResolver caller,
    CommandSerializer serializer,
    ForwardedCommandReader reader,
    ForwardedCommandRunner runner,
    ForwardedResponseFactory responses,
    UnknownOutcomes unknown,
    TimeProvider clock)
    : ILocalReplyCache
{
    public bool RunsAgain(Type request) => recordedReplies.HasTransactions
        && targets.Find(request)?.HandlerType.IsDefined(typeof(NotHandledOnceAttribute), inherit: false) == true;

    public async ValueTask<CommandOutcome<T>> RunOnceAsync<T>(
        object request,
        CommandContext context,
        long term,
        Func<DeduplicationContext?, ValueTask<CommandOutcome<T>>> run,
        CancellationToken cancellationToken)
    {
        CommandTarget? own = targets.Find(request.GetType());
        bool isRecorded = recordedReplies.CanRecord(own);

        // No follower can have sent a command that cannot be written.
        if ((isRecorded ? own!.IsHandledOnce : request is IIdempotentRequest)
            || serializer.Write(request, typeof(T), context, out ForwardedCommand? sent) is not null)
        {
            return await run(null).ConfigureAwait(false);
        }

        if (isRecorded)
        {
            InboxKey recorded = caller.KeyOf(new(own!, context, sent!.Body));
            return await run(new(recorded, RedeliveryPolicy.Sender, ReplyLookupRange.Retained, MayHaveRun: false))
                .ConfigureAwait(false);
        }

        return await RunCachedAsync(sent!, WrappedMessage.In(request), term, run, cancellationToken)
            .ConfigureAwait(false);
    }

    private async ValueTask<CommandOutcome<T>> RunCachedAsync<T>(
        ForwardedCommand sent,
        WrappedMessage? wrapped,
        long term,
        Func<DeduplicationContext?, ValueTask<CommandOutcome<T>>> run,
        CancellationToken cancellationToken)
    {
        ForwardedCommand command = unknown.Find(sent) is { } open
            ? sent with { BegunTerm = open.Term, Age = clock.GetElapsedTime(open.SentAt) }
            : sent;
        if (!reader.FindTarget(ref command).TryGetValue(out CommandTarget? target, out _))
            return await run(null).ConfigureAwait(false);

        ResponseCache cache = runner.GetCache(ReceiverRole.Leader, term);
        InboxKey key = caller.KeyAsSent(new(target, command.ToContext(), command.Body));
        if (!cache.TryBegin(command, key, out CachedResponse? cached))
        {
            ForwardedCommandResponse answer =
                await runner.AnswerAsync(command, key, cached, cancellationToken).ConfigureAwait(false);

            // The first command was withdrawn, because the leadership has changed.
            return answer is { Outcome: ForwardedOutcome.NotExecuted, MayRetry: true }
                ? new(CommandOutcomeKind.NothingDone, RunningCommand.LeaderChanged)
                : new(CommandOutcomeKind.Answered, serializer.Read<T>(sent, answer, wrapped));
        }

        try
        {
            CommandOutcome<T> outcome = await run(null).ConfigureAwait(false);
            if (outcome.End == CommandOutcomeKind.Unknown)
                unknown.Add(sent, new(term, cached!.BegunAt, Endpoint: null));
            CatgaResult<object?> result = outcome.Result.IsSuccess
                ? CatgaResult<object?>.Success(wrapped is null ? outcome.Result.Value : wrapped.Response)
                : outcome.Result.Error;
            Complete(cache, cached!, command, target, outcome.End, result);
            return outcome;
        }
        catch (Exception failure)
        {
            CatgaError error = new(CatgaErrorCodes.HandlerFailed, $"The handler threw {failure.GetType().Name}.");
            ForwardedCommandResponse response = cancellationToken.IsCancellationRequested
                ? new() { Outcome = ForwardedOutcome.Failed, Error = error }
                : responses.Describe(command, new(CommandOutcomeKind.Threw, error, Exception: failure), owner: null);
            cache.Complete(cached!, response, ReplyRetention.ForSends);
            throw;
        }
    }

    private void Complete(
        ResponseCache cache,
        CachedResponse cached,
        ForwardedCommand command,
        CommandTarget target,
        CommandOutcomeKind end,
        CatgaResult<object?> result)
    {
        if (end == CommandOutcomeKind.NothingDone)
        {
            var refusal = ForwardedCommandResponse.NotExecuted(RunningCommand.LeaderChanged, mayRetry: true);
            cache.Complete(cached, refusal, ReplyRetention.None);
            return;
        }

        bool isKept = RedeliveryPolicy.IsReusable(target.FindError(result)) || end == CommandOutcomeKind.Unknown;
        CatgaResult<byte[]> value =
            result.IsSuccess ? responses.Serialize(command, target, result.Value) : result.Error;
        ForwardedCommandResponse response = responses.Describe(command, new(end, value), owner: null);
        cache.Complete(cached, response, isKept ? ReplyRetention.ForCommand : ReplyRetention.ForSends);
    }
}
