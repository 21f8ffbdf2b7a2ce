using System.Diagnostics;
using System.Text;
using Catga.Cluster;
using Catga.Cluster.Commands;
using Catga.Inbox;
using Catga.Jobs.Planning;
using Catga.Messaging;
using Catga.Telemetry;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Running;

/// <summary>Sends the command of a run to its handler.</summary>
/// <remarks>
/// The transaction of a handler ends a run of a queue, so that both are committed or neither. For other runs, it
/// records the answer under an id that is the same for every repetition of the attempt.
/// </remarks>
internal sealed class JobAttempt(
    RunRules rules,
    StoredCommands commands,
    CommandExecutor executor,
    IRunStore store,
    TimeProvider clock,
    ILogger<JobAttempt> logger)
{
    private const int LongestError = 2_000;
    private const int LongestStackTrace = 6_000;

    /// <summary>Makes one attempt, when the time of the run has come. It never throws.</summary>
    /// <param name="active">The run.</param>
    /// <param name="findLeadership">Returns the leadership under which it runs; null if it needs none.</param>
    internal async Task<AttemptOutcome> RunAsync(ActiveRun active, Func<JobRun, LeadershipTerm?> findLeadership)
    {
        JobRun run = active.Run;
        await WaitForTimeAsync(run, active.Cancelled).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (active.Cancelled.IsCancellationRequested || rules.Find(run.Message) is not { } rule)
            return new(run, AttemptEnd.Interrupted);

        long start = clock.GetTimestamp();
        RunMetrics.NoteStart(run, clock.GetUtcNow());
        using Activity? activity = StartActivity(run);
        AttemptOutcome outcome;
        try
        {
            outcome = await SendAsync(active, rule, findLeadership(run)).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            outcome = new(run, AttemptEnd.Interrupted);
        }

        RunMetrics.NoteEnd(outcome, clock.GetElapsedTime(start));
        if (outcome.Error is not { } error)
            return outcome;

        activity?.SetStatus(ActivityStatusCode.Error, error);
        return outcome with { Error = Texts.Cut(error, LongestError), TraceParent = activity?.Id };
    }

    private async Task<AttemptOutcome> SendAsync(ActiveRun active, RunRule rule, LeadershipTerm? leadership)
    {
        (JobRun run, CommandTarget target) = (active.Run, rule.Target);
        byte[] content = Encoding.UTF8.GetBytes(run.Content);
        CommandContext context = new()
        {
            CommandId = RunIds.OfCommand(run),
            Timeout = rule.Settings.TimeLimitSeconds > 0
                ? TimeSpan.FromSeconds(rule.Settings.TimeLimitSeconds)
                : Timeout.InfiniteTimeSpan,
            Origin = run.Job.Length > 0 ? $"job {run.Job}" : run.Queue is null ? "delayed command" : "enqueued command",
            Caller = run.Caller,
            Headers = run.Headers is null ? null : ContextHeaders.Join(run.Headers),
        };
        bool hasSucceeded = false;
        CommandOutcome<object?> outcome = await executor.ExecuteAsync(
            new(target, context, content)
            {
                Leadership = leadership,
                RecordedSince = run.CommitIndex,
                MayHaveRun = run.Starts - run.Failures > 1,
                Run = active,
                EndRun = run.Queue is null ? null : () => EndAsync(active),
            },
            async (services, token) =>
            {
                CatgaResult<object?> result =
                    await target.SendAsync(services, commands.Read(run, target, content), token).ConfigureAwait(false);
                hasSucceeded = result.IsSuccess;

                // A handler can leave its loop when it is cancelled, and return a success for half of its work.
                if (run.Queue is not null && !active.IsCommitting)
                    token.ThrowIfCancellationRequested();
                return result;
            },
            active.Cancelled).ConfigureAwait(false);
        if (outcome.Exception is { } failure)
            JobLog.Failed(logger, failure, run.Message, run.Id);

        // What goes wrong after the commit, such as the disposal of a service, must not cause another attempt.
        if (outcome.Result.Error is not { } error || (hasSucceeded && outcome.IsCertain))
            return new(run, active.IsCommitting && outcome.IsCertain ? AttemptEnd.Committed : AttemptEnd.Succeeded);

        active.IsCommitting = false;
        bool isWithdrawn = outcome.End == CommandEnd.NothingDone
            && (run.Queue is not null || leadership?.Ending.IsCancellationRequested == true);
        return isWithdrawn || active.Cancelled.IsCancellationRequested
            || leadership?.Lost.IsCancellationRequested == true
            ? new(run, AttemptEnd.Interrupted)
            : Describe(run, outcome, error);
    }

    private AttemptOutcome Describe(JobRun run, CommandOutcome<object?> outcome, CatgaError error)
    {
        if (outcome.Exception is { } failure)
        {
            AttemptEnd thrown = Failures.IsPermanent(failure) ? AttemptEnd.Refused : AttemptEnd.Failed;

            // If a behavior has thrown after the commit, only an attempt with the same id gets the recorded answer.
            return new(run, outcome.IsCertain ? AttemptEnd.Unknown : thrown, error.Message)
            {
                StackTrace = Texts.Cut(failure.ToString(), LongestStackTrace),
            };
        }

        JobLog.ReturnedError(logger, run.Message, run.Id, Texts.Cut(error.ToString(), LongestError));

        // A conflict, or the exception of a handler on another node, says nothing about the next attempt.
        bool isFinal = error.Code == CatgaErrorCodes.Permanent || (run.Queue is not null && FinalReplies.Contains(error)
            && error.Code is not (CatgaErrorCodes.Conflict or CatgaErrorCodes.HandlerFailed));
        AttemptEnd end = outcome.End switch
        {
            CommandEnd.Answered when isFinal => AttemptEnd.Refused,
            CommandEnd.TimedOut when outcome.IsCertain => AttemptEnd.Unknown,
            CommandEnd.Answered or CommandEnd.TimedOut => AttemptEnd.Failed,
            _ => AttemptEnd.Unknown,
        };
        return new(run, end, error.ToString());
    }

    private ValueTask<bool> EndAsync(ActiveRun active)
    {
        active.IsCommitting = true;
        return store.Queues.TryEndAsync(JobPlanner.Succeed(active.Run, clock.GetUtcNow()));
    }

    // A run of the scheduler is stored as running shortly before its time, and a timer can fire a little too early.
    private async Task WaitForTimeAsync(JobRun run, CancellationToken cancellationToken)
    {
        while (run.Queue is null && run.StartAt - clock.GetUtcNow() is { Ticks: > 0 } remaining)
        {
            Task timer = Task.Delay(
                TimeSpan.FromMilliseconds(Math.Ceiling(remaining.TotalMilliseconds)), clock, cancellationToken);

            // The clock of an application's test can pass the time before the timer exists, and then stand still.
            if (clock.GetUtcNow() < run.StartAt)
                await timer.ConfigureAwait(false);
        }
    }

    private static Activity? StartActivity(JobRun run)
    {
        if (!CatgaInstruments.Source.HasListeners())
            return MessageTrace.PassOn(run.TraceParent, traceState: null);

        _ = ActivityContext.TryParse(run.TraceParent, traceState: null, isRemote: true, out ActivityContext cause);
        return CatgaInstruments.Source.StartActivity(
            $"run {run.Message}",
            ActivityKind.Consumer,
            cause,
            [RunMetrics.QueueTag(run.Queue), KeyValuePair.Create<string, object?>(CatgaTelemetry.MessageId, run.Id)]);
    }
}
