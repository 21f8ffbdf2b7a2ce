using Catga.Background;
using Catga.Jobs.Planning;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Execution;

/// <summary>Retries the outcomes that a loop failed to store, one by one, so that none blocks another.</summary>
internal sealed class CompletionRetryQueue(IRunSource source, ActiveRuns process, TimeProvider clock, ILogger logger)
{
    private const int FailuresBeforeLogging = 3;
    private static readonly TimeSpan InitialBackoff = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(5);

    private readonly List<PendingCompletion> _ends = [];

    internal int Count => _ends.Count;

    internal IEnumerable<JobRun> Runs => _ends.Select(end => end.Active.Run);

    internal DateTimeOffset Next => _ends.Count == 0 ? DateTimeOffset.MaxValue : _ends.Min(end => end.Next);

    internal void Add(ActiveRun active, AttemptOutcome outcome)
    {
        active.WaitsForStore = true;
        _ends.Add(new(active, outcome) { Next = clock.GetUtcNow() });
    }

    /// <summary>Stores the outcomes whose backoff is over. Stops at a failure, because the store may be down.</summary>
    internal async Task SaveDueAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset now = clock.GetUtcNow();
        foreach (PendingCompletion end in _ends.Where(end => end.Next <= now || end.Next > now + MaxBackoff)
            .OrderBy(end => end.Failures).ToArray())
        {
            if (!await TrySaveAsync(end, cancellationToken).ConfigureAwait(false))
                return;
        }
    }

    /// <summary>Logs the outcomes that keep failing. The loop calls this after a successful iteration.</summary>
    internal void Report()
    {
        foreach (PendingCompletion end in
            _ends.Where(end => end.Failures >= FailuresBeforeLogging && !end.Active.IsEndRefused))
        {
            // The health check refers to the log, so the log comes first.
            JobLog.EndRefused(logger, end.Failure!, end.Active.Run.Message, end.Active.Run.Id);
            end.Active.IsEndRefused = true;
        }
    }

    /// <summary>Makes a last attempt to store each outcome, and then discards them all.</summary>
    /// <returns>The last failure; null if all are stored.</returns>
    internal async Task<Exception?> SaveLastAsync(CancellationToken cancellationToken)
    {
        foreach (PendingCompletion end in _ends.OrderBy(end => end.Failures).ToArray())
            await TrySaveAsync(end, cancellationToken).ConfigureAwait(false);

        Exception? failure = _ends.LastOrDefault()?.Failure;
        _ends.ForEach(end => process.Remove(end.Active));
        _ends.Clear();
        return failure;
    }

    private async Task<bool> TrySaveAsync(PendingCompletion end, CancellationToken cancellationToken)
    {
        try
        {
            await source.EndAsync([end.Outcome], cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            (end.Failure, end.Next) =
                (failure, clock.GetUtcNow() + ExponentialBackoff.After(++end.Failures, InitialBackoff, MaxBackoff));
            return false;
        }

        _ends.Remove(end);
        process.Remove(end.Active);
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
