using Catga.Background;
using Catga.Jobs.Planning;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Execution;

/// <summary>Retries the outcomes that a loop failed to store, one by one, so that none blocks another.</summary>
internal sealed class CompletionRetryQueue(IRunSource source, ActiveRuns activeRuns, TimeProvider clock, ILogger logger)
{
    private const int FailuresBeforeLogging = 3;
    private static readonly TimeSpan InitialBackoff = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(5);

    private readonly List<PendingCompletion> _completions = [];

    internal int Count => _completions.Count;

    internal IEnumerable<JobRun> Runs => _completions.Select(pending => pending.Active.Run);

    internal DateTimeOffset RetryAt =>
        _completions.Count == 0 ? DateTimeOffset.MaxValue : _completions.Min(each => each.RetryAt);

    internal void Add(ActiveRun active, AttemptOutcome outcome)
    {
        active.WaitsForStore = true;
        _completions.Add(new(active, outcome) { RetryAt = clock.GetUtcNow() });
    }

    /// <summary>Stores the outcomes whose backoff is over. Stops at a failure, because the store may be down.</summary>
    internal async Task SaveDueAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset now = clock.GetUtcNow();
        foreach (PendingCompletion pending in _completions
            .Where(each => each.RetryAt <= now || each.RetryAt > now + MaxBackoff)
            .OrderBy(pending => pending.Failures).ToArray())
        {
            if (!await TrySaveAsync(pending, cancellationToken).ConfigureAwait(false))
                return;
        }
    }

    /// <summary>Logs the outcomes that keep failing. The loop calls this after a successful iteration.</summary>
    internal void Report()
    {
        foreach (PendingCompletion pending in
            _completions.Where(pending => pending.Failures >= FailuresBeforeLogging && !pending.Active.IsEndRefused))
        {
            // The health check refers to the log, so the log comes first.
            JobLog.EndRefused(logger, pending.Failure!, pending.Active.Run.Message, pending.Active.Run.Id);
            pending.Active.IsEndRefused = true;
        }
    }

    /// <summary>Makes a last attempt to store each outcome, and then discards them all.</summary>
    /// <returns>The last failure; null if all are stored.</returns>
    internal async Task<Exception?> SaveLastAsync(CancellationToken cancellationToken)
    {
        foreach (PendingCompletion pending in _completions.OrderBy(pending => pending.Failures).ToArray())
            await TrySaveAsync(pending, cancellationToken).ConfigureAwait(false);

        Exception? failure = _completions.LastOrDefault()?.Failure;
        _completions.ForEach(pending => activeRuns.Remove(pending.Active));
        _completions.Clear();
        return failure;
    }

    private async Task<bool> TrySaveAsync(PendingCompletion pending, CancellationToken cancellationToken)
    {
        try
        {
            await source.EndAsync([pending.Outcome], cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            (pending.Failure, pending.RetryAt) =
                (failure, clock.GetUtcNow() + ExponentialBackoff.Delay(++pending.Failures, InitialBackoff, MaxBackoff));
            return false;
        }

        _completions.Remove(pending);
        activeRuns.Remove(pending.Active);
        source.Signal.SetStoreChanged();
        return true;
    }

    private sealed class PendingCompletion(ActiveRun active, AttemptOutcome outcome)
    {
        internal ActiveRun Active => active;

        internal AttemptOutcome Outcome => outcome;

        internal required DateTimeOffset RetryAt { get; set; }

        internal int Failures { get; set; }

        internal Exception? Failure { get; set; }
    }
}
