using System.Diagnostics;
using Catga.Background;
using Catga.Cluster;
using Catga.Jobs.Planning;
using Catga.Messaging;
using Catga.Telemetry;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Execution;

/// <summary>The steps of one attempt of a run, in order.</summary>
/// <remarks>
/// Before step 1, <see cref="RunLoop"/> has claimed the run. After step 8, <see cref="RunCompleter"/> stores the
/// outcome, unless the handler's transaction has done so in step 5.
/// </remarks>
internal sealed class JobAttempt(
    BackgroundHandlerRegistry handlers,
    RunCommandSender sender,
    QueueRateLimiters rates,
    IQueueHolds holds,
    ActiveRuns activeRuns,
    IOptions<JobOptions> options,
    TimeProvider clock,
    WorkLogger<JobAttempt> logger,
    BackgroundConnections? connections = null)
{
    private const int MaxErrorLength = RunCommandSender.MaxErrorLength;
    private const string NotRepeatedMessage =
        "The only attempt was interrupted, and may have done its work. Check that, and retry or discard the run.";

    private static readonly TimeSpan TimeToIsolate = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrencyLimit _replica = new(() => options.Value.MaxConcurrency, servesEachOrigin: false);

    /// <summary>Makes one attempt, under the leadership that the run needs, if any. It never throws.</summary>
    internal async Task<AttemptOutcome> RunAsync(ActiveRun active, Func<JobRun, LeadershipTerm?> findLeadership)
    {
        // 1. Find the handler. Skip an event that it has had, and reject a second start if it allows only one.
        JobRun run = active.Run;
        using IDisposable? scope = RunMetrics.LogScopeOf(run).Begin(logger);
        if (handlers.Find(run.Message) is not { } handler)
            return new(run, AttemptOutcomeKind.Interrupted);
        if (MessageRunConverter.WasServed(run, handler.Target))
            return new(run, AttemptOutcomeKind.Succeeded);
        if (handler.BeginsOnce && run.Starts - run.Failures > 1)
            return new(run, AttemptOutcomeKind.PermanentFailure, NotRepeatedMessage);

        // 2. Isolate a run during which processes have crashed twice, because it may be the cause. A process runs one
        // such run at a time, and starts it after the others have been released, so that only that run fails.
        bool isSuspect = run.Starts - run.Failures >= AttemptPolicy.MaxUnknownOutcomes;
        if (isSuspect && !activeRuns.TryIsolate(active))
            return new(run, AttemptOutcomeKind.Postponed);

        try
        {
            await Task.Delay(isSuspect ? TimeToIsolate : TimeSpan.Zero, clock.Real(), active.CancelToken)
                .ConfigureAwait(false);

            // 3. Wait for the replica's concurrency limit, a database connection, and the queue's rate limit.
            string origin = $"runs {run.Queue}";
            using IDisposable? slot = await _replica.EnterAsync(origin, active.CancelToken).ConfigureAwait(false);
            using IDisposable? connection = handler.Target.IsTransactional && connections is not null
                ? await connections.EnterAsync(origin, active.CancelToken).ConfigureAwait(false)
                : null;
            await rates.SpaceStartAsync(run.Queue, active.CancelToken).ConfigureAwait(false);
            return activeRuns.IsStopping
                ? new(run, AttemptOutcomeKind.Interrupted)
                : await ExecuteAsync(active, handler, findLeadership(run)).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return new(run, AttemptOutcomeKind.Interrupted);
        }
        catch (Exception failure)
        {
            JobLog.Failed(logger, failure, run.Message, run.Id);
            return new(run, AttemptOutcomeKind.Failed, TextTruncation.Cut(Failures.Describe(failure), MaxErrorLength));
        }
        finally
        {
            activeRuns.EndIsolation(active);
        }
    }

    private async Task<AttemptOutcome> ExecuteAsync(
        ActiveRun active, BackgroundHandlerDescriptor handler, LeadershipTerm? leadership)
    {
        // 4. Start the metrics and the trace.
        JobRun run = active.Run;
        long start = clock.GetTimestamp();
        RunMetrics.RecordStart(run, clock.GetUtcNow());
        using Activity? activity = StartActivity(run);
        AttemptOutcome outcome;
        try
        {
            // 5. Send the command through the mediator. The handler's transaction completes the run.
            outcome = await sender.SendAsync(active, handler, leadership).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            outcome = new(run, AttemptOutcomeKind.Interrupted);
        }

        // 6. Fail an interrupted run whose handler has started, and must not start again.
        if (handler.BeginsOnce && outcome.End == AttemptOutcomeKind.Interrupted && active.HandlerToken is not null)
            outcome = new(run, AttemptOutcomeKind.PermanentFailure, NotRepeatedMessage);

        // 7. Hold the queue if the handler has requested that.
        if (active.Hold is { } hold)
        {
            // The run goes behind those that wait, or one that is always rejected would block its queue forever.
            await holds.HoldAsync(run, hold).ConfigureAwait(false);
            if (outcome.End is AttemptOutcomeKind.Failed or AttemptOutcomeKind.PermanentFailure)
                outcome = new(run, AttemptOutcomeKind.Postponed) { Delay = hold };
        }

        // 8. Record the outcome in the metrics and the trace.
        RunMetrics.RecordEnd(outcome, clock.GetElapsedTime(start));
        if (outcome.Error is not { } error)
            return outcome;

        activity?.SetStatus(ActivityStatusCode.Error, error);
        return outcome with { Error = TextTruncation.Cut(error, MaxErrorLength), TraceParent = activity?.Id };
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
