using Catga.Background;
using Catga.Cluster.Engines;
using Catga.Raft.Hosting.Transport;

namespace Catga.Cluster.Locks;

/// <summary>Lets the application's callers on this node wait for a lock.</summary>
internal sealed class ClusterLocks(
    LockClient client,
    IClusterEngine engine,
    CommandScope commands,
    EarlyClusterStarter earlyStart,
    IOptions<LockOptions> options,
    TimeProvider clock,
    ILogger<LockClient> logger)
    : IClusterLocks, IReportsLeaderLocks
{
    // During startup, a caller waits for the grace periods of at most this many leaders.
    private const int MaxGracePeriods = 3;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    // Together with the network delay, this is well below the timeout of a forwarded command.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    private readonly KeyedAsyncLock<string> _localQueue = new();
    private readonly LogThrottle _logThrottle = new(clock);
    private bool _hasReportedFollower;

    public void ReportCallOnFollower(string resource)
    {
        if (!Interlocked.Exchange(ref _hasReportedFollower, value: true))
            LockLog.OnlyForLeader(logger, resource);
    }

    public async ValueTask<DistributedLock?> TryAcquireAsync(
        string resource, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(resource);
        if (timeout == Timeout.InfiniteTimeSpan)
            timeout = TimeSpan.MaxValue;
        ArgumentOutOfRangeException.ThrowIfLessThan(timeout, TimeSpan.Zero);
        cancellationToken.ThrowIfCancellationRequested();
        if (engine.FencingRefusal is { } reason)
            throw new InvalidOperationException($"This cluster cannot grant locks. {reason}");

        earlyStart.Begin();
        long start = clock.GetTimestamp();
        return (commands.Context.Transaction as IKeepsLocks)?.Locks is { } kept
            ? await kept.TryAcquireAsync(resource, timeout, clock, AskClusterAsync, cancellationToken)
                .ConfigureAwait(false)
            : await AskClusterAsync().ConfigureAwait(false);

        // The callers on this node ask one at a time, so the leader has one request for a lock from each node.
        async ValueTask<DistributedLock?> AskClusterAsync()
        {
            using KeyedAsyncLock<string>.Ticket ticket = _localQueue.Enqueue(resource);
            return await ticket.WaitAsync(timeout, clock, cancellationToken).ConfigureAwait(false)
                && await RequestLockAsync(resource, timeout, start, ticket, cancellationToken).ConfigureAwait(false)
                    is { } lease
                ? new(lease, lease.DisposeAsync)
                : null;
        }
    }

    private async ValueTask<LockLease?> RequestLockAsync(
        string resource, TimeSpan timeout, long start, KeyedAsyncLock<string>.Ticket ticket,
        CancellationToken cancellationToken)
    {
        Guid holder = Guid.NewGuid();
        LockLease? held = null;
        long countedFrom = start;
        bool wasLate = false;
        try
        {
            while (true)
            {
                // The leader keeps a caller queued for one time to live. Asking again after half of it keeps the
                // position, and leaves the holder enough time to renew a lock that it gets at the end of the wait.
                TimeSpan left = timeout - clock.GetElapsedTime(countedFrom);
                TimeSpan wait = Shortest(
                    left > TimeSpan.Zero ? left : TimeSpan.Zero, MaxWait, options.Value.TimeToLive / 2);
                long askedAt = clock.GetTimestamp();
                LockRequest request =
                    new(LockAction.Acquire, resource, holder, wait, engine.Status.NodeId, ticket.WaitingCount);
                CatgaResult<LockReply> answer =
                    await client.SendAsync(request, cancellationToken).ConfigureAwait(false);
                if (answer is { IsSuccess: true, Value: { IsHeld: true, Token: var token } })
                {
                    // A late grant could expire before its first renewal. Asking again returns a fresh one.
                    TimeSpan validFor = options.Value.TimeToRely - clock.GetElapsedTime(askedAt);
                    wasLate = !wasLate && validFor < options.Value.TimeToRely / 6
                        && clock.GetElapsedTime(countedFrom) < timeout;
                    if (wasLate)
                        continue;

                    if (validFor > TimeSpan.Zero)
                        return held = client.Hold(request, token, askedAt);
                    answer = CatgaError.Unavailable("The lock expired before the response arrived.");
                }

                cancellationToken.ThrowIfCancellationRequested();
                bool waitsForGrace = WaitsForGrace(answer, clock.GetElapsedTime(start), timeout);
                if (waitsForGrace)
                    countedFrom = clock.GetTimestamp();
                left = waitsForGrace ? RetryDelay : timeout - clock.GetElapsedTime(countedFrom);
                if (left <= TimeSpan.Zero)
                {
                    LogRefusal(resource, timeout, answer);
                    return null;
                }

                if (!answer.IsSuccess || waitsForGrace)
                {
                    await Task.Delay(Shortest(left, RetryDelay), clock, cancellationToken).ConfigureAwait(false);
                }
            }
        }
        finally
        {
            if (held is null)
                await client.ReleaseAsync(resource, holder).ConfigureAwait(false);
        }
    }

    // Every new cluster begins with a grace period, so at startup a short timeout would never get a lock.
    private bool WaitsForGrace(CatgaResult<LockReply> answer, TimeSpan waited, TimeSpan timeout) =>
        answer is { IsSuccess: true, Value.IsInGracePeriod: true }
        && earlyStart.IsStarting && waited - (options.Value.TimeToLive * MaxGracePeriods) < timeout;

    /// <summary>Logs why a lock was not granted, unless another caller holds it.</summary>
    private void LogRefusal(string resource, TimeSpan timeout, CatgaResult<LockReply> answer)
    {
        if (answer is { IsSuccess: true, Value.IsInGracePeriod: false })
            return;

        string reason = answer.Error is not { } error
            ? $"A new leader grants no locks for {options.Value.TimeToLive} (Cluster:Locks:TimeToLive)."
            : engine.Status is { LeaderNodeId: null } status ? DescribeMissingLeader(status)
            : $"The request to the leader failed: {error.Message}";
        if (!_logThrottle.ShouldLog(resource, reason))
            return;
        resource = LogSafeText.Escape(resource);
        if (earlyStart.IsStarting)
            LockLog.NotGrantedAtStart(logger, resource, timeout, $"{reason} {earlyStart.Obstacle}".TrimEnd());
        else
            LockLog.NotGranted(logger, resource, timeout, reason);
    }

    private static string DescribeMissingLeader(EngineStatus status)
    {
        string missing = string.Join(
            ", ", status.Members.Where(member => !member.IsHealthy).Select(member => member.Endpoint));
        return $"This node has no known leader. {status.Problem}".TrimEnd()
            + (missing.Length > 0 ? $" These members are not responding: {missing}." : "");
    }

    private static TimeSpan Shortest(params ReadOnlySpan<TimeSpan> times)
    {
        TimeSpan shortest = times[0];
        foreach (TimeSpan time in times)
            shortest = time < shortest ? time : shortest;
        return shortest;
    }
}
