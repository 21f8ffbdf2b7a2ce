using System.Collections.Concurrent;
using Catga.Background;
using Catga.Jobs.Planning;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Execution;

/// <summary>Starts the runs of one queue, and reports their outcomes to it.</summary>
/// <remarks>
/// A run is stored as running before its command is sent. If the process ends in the middle, another one therefore
/// finds the run and repeats it. The loop makes many changes together, and goes on after a failure of the store.
/// </remarks>
internal sealed class RunLoop(
    IRunSource source, JobAttempt attempt, ActiveRuns activeRuns, JobHistoryTrimmer history, TimeProvider clock,
    ILogger logger)
{
    private static readonly TimeSpan LastSaveLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan TimeToCancel = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TimeToGather = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan InitialBackoff = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(5);

    private readonly HashSet<ActiveRun> _activeRuns = [];
    private readonly ConcurrentQueue<(ActiveRun Active, AttemptOutcome Outcome)> _justEnded = new();
    private readonly List<(ActiveRun Active, AttemptOutcome Outcome)> _unsavedOutcomes = [];
    private readonly CompletionRetryQueue _retryQueue = new(source, activeRuns, clock, logger);

    /// <summary>Runs until it is cancelled. It throws after a failure of the store if it has no runs.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            for (int failures = 0; ;)
            {
                try
                {
                    await RunIterationAsync(cancellationToken).ConfigureAwait(false);
                    failures = 0;
                }
                catch (Exception failure) when (_activeRuns.Count + _unsavedOutcomes.Count + _retryQueue.Count > 0
                    && !cancellationToken.IsCancellationRequested)
                {
                    foreach ((ActiveRun active, AttemptOutcome outcome) in _unsavedOutcomes.Where(IsUnsaved))
                        _retryQueue.Add(active, outcome);
                    _unsavedOutcomes.RemoveAll(IsUnsaved);

                    TimeSpan pause = ExponentialBackoff.Delay(++failures, InitialBackoff, MaxBackoff);
                    source.Progress.Fail(failure);
                    Task? outage =
                        await RestartingTaskRunner.FindOutageAsync(failure, cancellationToken).ConfigureAwait(false);
                    if (outage is null)
                        JobLog.StoreFailed(logger, failure, pause);
                    Task delay = Task.Delay(pause, clock, cancellationToken);
                    await Task.WhenAny(delay, outage ?? delay).ConfigureAwait(false);
                }
            }
        }
        finally
        {
            await WaitForHandlersAsync().ConfigureAwait(false);
            await SaveLastEndsAsync().ConfigureAwait(false);
        }
    }

    private async Task RunIterationAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        source.Progress.Begin();
        await _retryQueue.SaveDueAsync(cancellationToken).ConfigureAwait(false);
        Task change = source.Signal.Changed.Next;
        AttemptOutcome[] ended = TakeEnded(successor => Start(successor, cancellationToken));
        JobRun[] others = [.. _activeRuns.Select(each => each.Run), .. _retryQueue.Runs];
        TakenRuns taken = new([], clock.GetUtcNow() + MaxBackoff);
        if (activeRuns.IsStopping)
            await source.EndAsync(ended, cancellationToken).ConfigureAwait(false);
        else
            taken = await source.ExchangeAsync(ended, others, cancellationToken).ConfigureAwait(false);

        foreach (JobRun run in taken.Runs)
            Start(run, cancellationToken);

        ForgetSaved();
        _retryQueue.Report();
        if (!taken.HasBacklog)
            source.Progress.MarkIdle();
        else if (ended.Length > 0)
            source.Progress.RecordProgress();

        DateTimeOffset next = taken.Next < _retryQueue.RetryAt ? taken.Next : _retryQueue.RetryAt;
        await change.WaitUntilAsync(next, clock, cancellationToken).ConfigureAwait(false);

        await GatherAsync().ConfigureAwait(false);
    }

    // Claiming one run costs the store nearly as much as claiming five. The delay uses real time, because a test clock
    // may not advance.
    private async Task GatherAsync()
    {
        for (Task? limit = null; limit?.IsCompleted != true;)
        {
            Task change = source.Signal.Changed.Next;
            if (_justEnded.IsEmpty || _justEnded.Count * 2 >= _activeRuns.Count
                || _justEnded.Any(static each => each.Outcome.Successor is not null))
            {
                return;
            }

            limit ??= Task.Delay(TimeToGather, clock.Real());
            await Task.WhenAny(change, limit).ConfigureAwait(false);
        }
    }

    private void Start(JobRun run, CancellationToken cancellationToken)
    {
        ActiveRun active = new(run);
        activeRuns.Add(active);
        _activeRuns.Add(active);
        active.Execution = Task.Run(() => AttemptAsync(active, cancellationToken), CancellationToken.None);
    }

    private async Task AttemptAsync(ActiveRun active, CancellationToken cancellationToken)
    {
        using (cancellationToken.Register(active.Cancel))
            _justEnded.Enqueue((active, await attempt.RunAsync(active, source.FindLeadership).ConfigureAwait(false)));
        source.Signal.Changed.Fire();
    }

    private static bool IsUnsaved((ActiveRun Active, AttemptOutcome Outcome) each) =>
        RunCompleter.IsUnsaved(each.Outcome);

    private AttemptOutcome[] TakeEnded(Action<JobRun> start)
    {
        while (_justEnded.TryDequeue(out (ActiveRun Active, AttemptOutcome Outcome) ended))
        {
            _activeRuns.Remove(ended.Active);
            activeRuns.RecordEnd(ended.Outcome);
            if (ended.Outcome.End == AttemptOutcomeKind.Committed)
                history.RecordGrowth(ended.Active.Run);
            if (ended.Outcome.Successor is not { } successor)
            {
                _unsavedOutcomes.Add(ended);
                continue;
            }

            // The successor takes the place of this run, so the source has nothing to do.
            start(successor);
            activeRuns.Remove(ended.Active);
        }

        return [.. _unsavedOutcomes.Select(each => each.Outcome)];
    }

    private void ForgetSaved()
    {
        _unsavedOutcomes.ForEach(each => activeRuns.Remove(each.Active));
        _unsavedOutcomes.Clear();
    }

    // A hung handler must not keep this process from restarting the loop. The next call still tracks it.
    private async Task WaitForHandlersAsync()
    {
        TimeSpan longest = activeRuns.IsStopping ? Timeout.InfiniteTimeSpan : TimeToCancel;
        await Task.WhenAll(_activeRuns.Select(active => active.Execution)).WaitAsync(longest, clock.Real())
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (ActiveRun hung in _activeRuns.Where(active => !active.Execution.IsCompleted))
        {
            hung.Cancel();
            activeRuns.Remove(hung);
        }
    }

    private async Task SaveLastEndsAsync()
    {
        using CancellationTokenSource limit = new(LastSaveLimit, clock.Real());
        Exception? lost = null;
        try
        {
            AttemptOutcome[] ended =
                TakeEnded(successor =>
                    _unsavedOutcomes.Add((new(successor), new(successor, AttemptOutcomeKind.Interrupted))));
            await source.EndAsync(ended, limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            lost = failure;
        }

        // Another process finds these runs and repeats them.
        if ((await _retryQueue.SaveLastAsync(limit.Token).ConfigureAwait(false) ?? lost) is { } cause)
            JobLog.OutcomesNotStored(logger, cause);
        ForgetSaved();
    }
}
