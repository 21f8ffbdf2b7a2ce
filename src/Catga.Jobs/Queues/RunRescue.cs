using Catga.Jobs.Execution;
using Catga.Jobs.Planning;
using Catga.Telemetry;

namespace Catga.Jobs.Queues;

/// <summary>Returns a worker's runs to their queues when its heartbeat has stopped.</summary>
/// <remarks>
/// A process counts how long it has itself seen the same heartbeat. So no clocks are compared, and a run can last for
/// days. It adds that time to the heartbeat's record, so that the count survives if this process ends too.
/// </remarks>
internal sealed class RunRescue(IRunStore store, JobWriter writer, ActiveRuns activeRuns, WorkLogger<RunRescue> logger)
{
    // Workers on earlier releases rely on this timeout.
    private static readonly TimeSpan DefaultHeartbeatTimeout = TimeSpan.FromSeconds(10);

    // The sessions of an unresponsive process end first, so that the next attempt does not wait for their locks.
    private static readonly TimeSpan TimeAfterLease = TimeSpan.FromSeconds(4);

    // A healthy worker never goes this long without a heartbeat.
    private static readonly TimeSpan SuspicionThreshold = TimeSpan.FromSeconds(3);

    // If this process or the store was stalled, the other worker may have been unable to send a heartbeat too.
    private static readonly TimeSpan MaxStep = TimeSpan.FromSeconds(2);

    private Dictionary<CoordinationRecord, TimeSpan> _watchedRecords = [];
    private HashSet<CoordinationRecord> _seenRecords = [];

    /// <summary>Returns how long a worker may miss heartbeats before it loses its runs.</summary>
    internal static TimeSpan FindHeartbeatTimeout(IHeartbeatStore? heartbeats) =>
        heartbeats?.Lease + TimeAfterLease is { } silence && silence > DefaultHeartbeatTimeout
            ? silence
            : DefaultHeartbeatTimeout;

    /// <summary>Resets the measured times, because this process could not monitor the workers.</summary>
    internal void Forget() => _watchedRecords = [];

    /// <summary>Checks the heartbeats of the workers that have runs.</summary>
    /// <param name="elapsed">The time since the last check.</param>
    /// <param name="now">The current time.</param>
    /// <param name="cancellationToken">Canceled when the process stops.</param>
    internal async Task CheckAsync(TimeSpan elapsed, DateTimeOffset now, CancellationToken cancellationToken)
    {
        IReadOnlyList<RunClaim> claims = store.Queues.Heartbeats?.RecentClaims
            ?? await store.Queues.ReadClaimsAsync(cancellationToken).ConfigureAwait(false);
        ILookup<string, RunClaim> workers =
            claims.Where(claim => claim.Worker != activeRuns.Worker)
                .ToLookup(claim => claim.Worker, StringComparer.Ordinal);
        IReadOnlyList<CoordinationRecord> records =
            workers.Count == 0
                ? []
                : await store.Queues.ReadCoordinationRecordsAsync(cancellationToken).ConfigureAwait(false);
        TimeSpan step = elapsed < MaxStep ? elapsed : MaxStep;
        Dictionary<CoordinationRecord, TimeSpan> before = _watchedRecords;
        _watchedRecords = [];
        foreach (IGrouping<string, RunClaim> worker in workers)
        {
            CoordinationRecord record =
                records.FirstOrDefault(each => each.Name == worker.Key) ?? new(worker.Key, Version: 0);
            TimeSpan watched = before.TryGetValue(record, out TimeSpan time) ? time + step : TimeSpan.Zero;
            TimeSpan silence = TimeSpan.FromMilliseconds(record.SilentMilliseconds) + watched;
            if (watched == TimeSpan.Zero || silence < SuspicionThreshold)
            {
                _watchedRecords[record] = watched;
                continue;
            }

            // This fails if the worker has just sent a heartbeat, or if another process has counted the same time. A
            // worker that continues after its runs were rescued gets a full new timeout.
            bool isOver = silence >= FindHeartbeatTimeout(store.Queues.Heartbeats);
            record = record with { SilentMilliseconds = isOver ? 0 : (int)silence.TotalMilliseconds };
            if (!await store.SaveAsync(new() { Coordination = record }, cancellationToken).ConfigureAwait(false))
                continue;

            _watchedRecords[record with { Version = record.Version + 1 }] = TimeSpan.Zero;
            if (isOver)
                await RescueAsync([.. worker], now, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Removes the heartbeats of idle workers that have not changed since the last call.</summary>
    internal async Task RemoveIdleWorkersAsync(CancellationToken cancellationToken)
    {
        HashSet<CoordinationRecord> before = _seenRecords;
        IReadOnlyList<CoordinationRecord> records =
            await store.Queues.ReadCoordinationRecordsAsync(cancellationToken).ConfigureAwait(false);
        _seenRecords = [.. records.Where(CoordinationRecordExtensions.IsOfWorker)];
        foreach (CoordinationRecord idle
            in _seenRecords.Where(each => before.Contains(each) && !_watchedRecords.ContainsKey(each)))
        {
            await store.SaveAsync(new() { RemovedCoordination = idle }, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task RescueAsync(RunClaim[] claims, DateTimeOffset now, CancellationToken cancellationToken)
    {
        IReadOnlyList<JobRun> runs =
            await store.FindRunsAsync([.. claims.Select(claim => claim.Id)], cancellationToken).ConfigureAwait(false);
        IEnumerable<JobRun> repeated = runs
            .IntersectBy(claims.Select(claim => (claim.Id, claim.Version)), run => (run.Id, run.Version))
            .Select(run => JobPlanner.Repeat(run, JobPlanner.EndedInTheMiddle, now));
        IReadOnlyList<JobRun> saved = await writer
            .SaveAsync([.. repeated.Select(run => new JobChanges { Runs = [run] })], cancellationToken)
            .ConfigureAwait(false);
        if (saved is [var first, ..])
            JobLog.Rescued(logger, first.Node, saved.Count);
    }
}
