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

    private readonly List<PendingCompletion> _pending = [];

    internal int Count => _pending.Count;

    internal IEnumerable<JobRun> Runs => _pending.Select(pending => pending.Active.Run);

    internal DateTimeOffset Next => _pending.Count == 0 ? DateTimeOffset.MaxValue : _pending.Min(each => each.Next);

    internal void Add(ActiveRun active, AttemptOutcome outcome)
    {
        active.WaitsForStore = true;
        _pending.Add(new(active, outcome) { Next = clock.GetUtcNow() });
    }

    /// <summary>Stores the outcomes whose backoff is over. Stops at a failure, because the store may be down.</summary>
    internal async Task SaveDueAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset now = clock.GetUtcNow();
        foreach (PendingCompletion pending in _pending.Where(each => each.Next <= now || each.Next > now + MaxBackoff)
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
            _pending.Where(pending => pending.Failures >= FailuresBeforeLogging && !pending.Active.IsEndRefused))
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
        foreach (PendingCompletion pending in _pending.OrderBy(pending => pending.Failures).ToArray())
            await TrySaveAsync(pending, cancellationToken).ConfigureAwait(false);

        Exception? failure = _pending.LastOrDefault()?.Failure;
        _pending.ForEach(pending => activeRuns.Remove(pending.Active));
        _pending.Clear();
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
            (pending.Failure, pending.Next) =
                (failure, clock.GetUtcNow() + ExponentialBackoff.After(++pending.Failures, InitialBackoff, MaxBackoff));
            return false;
        }

        _pending.Remove(pending);
        activeRuns.Remove(pending.Active);
        source.Signal.SetStoreChanged();
        return true;
    }

    private sealed class PendingCompletion(ActiveRun active, AttemptOutcome outcome)
    {
        internal ActiveRun Active => active;

        internal AttemptOutcome Outcome => outcome;

        internal required DateTimeOffset Next { get; set; }

        internal int Failures { get; set; }

        internal Exception? Failure { get; set; }
    }
}
