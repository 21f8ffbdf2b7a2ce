using System.Text;
using System.Text.Json;
using Catga.Background;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Jobs.Planning;
using Catga.Messaging.Values;
using Catga.Redelivery;
using Catga.Telemetry;

namespace Catga.Jobs.Execution;

/// <summary>Sends the command of a run to its handler, and converts the result to an outcome.</summary>
/// <remarks>
/// The transaction of a handler ends its run, so that both are committed or neither. For a message, it also stores
/// the reply, by which other deliveries detect a duplicate.
/// </remarks>
internal sealed class RunCommandSender(
    StoredCommandReader commands, CommandExecutor executor, IRunStore store,
    RunResultSerializer results, NextRunClaimPolicy claimPolicy, HungHandlers hung,
    UnreadableWorkMonitor unreadable, TimeProvider clock, WorkLogger<RunCommandSender> logger)
{
    internal const int MaxErrorLength = 2_000;
    private const int MaxStackTraceLength = 6_000;

    internal async Task<AttemptOutcome> SendAsync(
        ActiveRun active, BackgroundHandlerDescriptor handler, LeadershipTerm? leadership)
    {
        JobRun run = active.Run;
        CommandTarget target = handler.Target;
        byte[] content = Encoding.UTF8.GetBytes(run.Content);
        RedeliveryPolicy policy = BackgroundHandlerRegistry.RedeliveryOf(run, target);
        CatgaResult<object?>? answer = null;
        object? command = null;
        CommandOutcome<object?> outcome = await executor.ExecuteAsync(
            new(target, commands.Describe(run, handler, policy, content), content)
            {
                Leadership = leadership,
                Policy = policy,
                History = run.IsDelivery ? ReplyLookupRange.Retained : new ReplyLookupRange(run.CommitIndex),
                MayHaveRun = !run.IsDelivery && run.Starts - run.Failures > 1,
                Run = active,
                EndRun = response => EndAsync(active, handler, response),
            },
            async (services, token) =>
            {
                active.HandlerToken = token;
                using IDisposable watch = hung.Watch(target.HandlerType, run.Id, active.ShowHang, token);
                command = commands.Read(run, target, content);
                CatgaResult<object?> result = await target.SendAsync(services, command, token).ConfigureAwait(false);
                answer = result;
                if (!active.IsCommitting)
                    RequireFinished(active, target);
                return result;
            },
            active.CancelToken).ConfigureAwait(false);
        if (command is null && UnreadableValueException.In(outcome.Exception) is { } refusal)
            return unreadable.Postpone(run, refusal);

        // The hold may come from a nested command that ran on another node.
        TimeSpan? hold = CurrentRun.FindHold((outcome.Exception as CatgaException)?.Error ?? outcome.Result.Error);
        active.Hold ??= hold;
        if (outcome.Exception is { } failure && hold is null)
            JobLog.Failed(logger, failure, run.Message, run.Id);

        // An error after the commit, such as in the disposal of a service, must not cause another attempt.
        if (outcome.Result.Error is not { } error || (answer is { IsSuccess: true } && outcome.IsCertain))
        {
            return active.IsCommitting && outcome.IsCertain
                ? new(run, AttemptOutcomeKind.Committed) { Successor = active.NextClaim?.Successor }
                : new(run, AttemptOutcomeKind.Succeeded)
                { Result = results.Write(run, handler, answer ?? outcome.Result) };
        }

        active.IsCommitting = false;
        return outcome.End == CommandOutcomeKind.NothingDone || active.CancelToken.IsCancellationRequested
            || leadership?.Lost.IsCancellationRequested == true
            ? new(run, AttemptOutcomeKind.Interrupted)
            : hold is not null && !outcome.IsCertain ? new(run, AttemptOutcomeKind.Failed)
            : Describe(run, target, outcome, error) with
            {
                Result = results.Write(run, handler, error),
                IsUnreadable = command is null && outcome.Exception is JsonException,
            };
    }

    // A handler can leave its loop when it is cancelled, and return a success for half of its work.
    // A stop reaches the handler's token through a callback, which a busy thread pool can delay.
    private static void RequireFinished(ActiveRun active, CommandTarget target) => CancellationRule.Check(
        target.HandlerType,
        active.CancelToken.IsCancellationRequested ? active.CancelToken : active.HandlerToken!.Value);

    private AttemptOutcome Describe(JobRun run, CommandTarget target, CommandOutcome<object?> outcome, CatgaError error)
    {
        RedeliveryPolicy policy = BackgroundHandlerRegistry.RedeliveryOf(run, target);
        if (outcome.Exception is { } failure)
        {
            AttemptOutcomeKind thrown =
                policy.IsFinal(failure) ? AttemptOutcomeKind.PermanentFailure : AttemptOutcomeKind.Failed;

            // If a behavior has thrown after the commit, only an attempt with the same id gets the stored reply.
            return new(run, outcome.IsCertain ? AttemptOutcomeKind.Unknown : thrown, error.Message)
            {
                StackTrace = TextTruncation.Cut(failure.ToString(), MaxStackTraceLength),
            };
        }

        JobLog.ReturnedError(logger, run.Message, run.Id, TextTruncation.Cut(error.ToString(), MaxErrorLength));
        AttemptOutcomeKind end = outcome.End switch
        {
            CommandOutcomeKind.Answered when policy.IsFinal(error) => AttemptOutcomeKind.PermanentFailure,
            CommandOutcomeKind.TimedOut when outcome.IsCertain => AttemptOutcomeKind.Unknown,
            CommandOutcomeKind.Answered or CommandOutcomeKind.TimedOut => AttemptOutcomeKind.Failed,

            // A device that disconnects is an ordinary failure, and the next attempt has the same ID.
            _ => target.NeedsOwner ? AttemptOutcomeKind.Failed : AttemptOutcomeKind.Unknown,
        };
        return new(run, end, error.ToString())
        { ReturnedError = RunResultSerializer.Shorten(error, MaxStackTraceLength) };
    }

    private ValueTask<bool> EndAsync(ActiveRun active, BackgroundHandlerDescriptor handler, object? response)
    {
        RequireFinished(active, handler.Target);
        string? result = results.Write(active.Run, handler, CatgaResult<object?>.Success(response));
        (active.IsCommitting, active.NextClaim) = (true, claimPolicy.Offer(active, handler));
        return store.Queues.TryEndAsync(JobPlanner.Succeed(active.Run, clock.GetUtcNow(), result), active.NextClaim);
    }
}
