using Catga.Background;
using Catga.Cluster.Engines;
using Catga.Cluster.Telemetry;

namespace Catga.Cluster.Leadership;

/// <summary>Keeps the <see cref="LeadershipTerm"/> that belongs to the current leadership of the engine.</summary>
/// <remarks>
/// The locks and the coordinator share it, so that both use the same object. On a busy machine, a lease can run out a
/// moment before it is renewed. No other node has led if the term is still the same, so the work of the leader goes on.
/// </remarks>
internal sealed class OwnLeadershipTracker(
    IClusterEngine engine, TimeProvider clock, LeadershipScope? scope = null, ThreadPoolStarvationMonitor? pool = null)
{
    // In less time, no other node can be elected and begin to lead: its votes and its first entry need two round trips.
    private static readonly TimeSpan MaxLeaseLapse = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LapseCheckInterval = TimeSpan.FromMilliseconds(1);

    private readonly Lock _lock = new();
    private TrackedLeadership? _leadership;

    /// <summary>Raised with the cause when the leader cannot do its work.</summary>
#pragma warning disable MA0046 // The subscriber needs only the cause.
    public event Action<string>? Unfit;
#pragma warning restore MA0046

    /// <summary>The current leadership; null if this node does not lead, or is handing leadership over.</summary>
    public LeadershipTerm? Current => engine.Leadership is { } leadership ? Find(leadership) : null;

    /// <summary>The current leadership, also while it is being handed over.</summary>
    public LeadershipTerm? HeldTerm => engine.Leadership is { } leadership ? Track(leadership).LeadershipTerm : null;

    /// <summary>The same, also while its renewal is late.</summary>
    public LeadershipTerm? Ongoing =>
        engine.OngoingLeadership is { } leadership ? Track(leadership).LeadershipTerm : null;

    /// <summary>Whether this node leads and is handing leadership over.</summary>
    public bool IsEnding =>
        Volatile.Read(ref _leadership) is { IsEnding: true } tracked && engine.OngoingLeadership == tracked.Leadership;

    public LeadershipTerm? Find(EngineLeadership leadership)
    {
        TrackedLeadership tracked = Track(leadership);
        return tracked.IsEnding ? null : tracked.LeadershipTerm;
    }

    /// <summary>Whether this leadership has not ended, also while it is being handed over.</summary>
    public bool IsHeld(LeadershipTerm leadershipTerm) =>
        engine.Leadership is { } leadership && ReferenceEquals(Track(leadership).LeadershipTerm, leadershipTerm);

    /// <summary>Ends a leadership that was lost, and starts tracking a new one.</summary>
    public void Update()
    {
        if (Volatile.Read(ref _leadership) is { Leadership.Lost.IsCancellationRequested: true } tracked
            && !MayBeRenewed(tracked))
            End(tracked);
        _ = Current;
    }

    /// <summary>Stops admitting new work of the leader.</summary>
    /// <returns>
    /// The current leadership; null if this node does not lead, or is already handing leadership over.
    /// </returns>
    public LeadershipTerm? BeginToEnd()
    {
        lock (_lock)
        {
            if (engine.OngoingLeadership is not { } leadership)
                return null;
            TrackedLeadership tracked = Track(leadership);
            if (tracked.IsEnding)
                return null;
            tracked.IsEnding = true;
            return tracked.LeadershipTerm;
        }
    }

    /// <summary>
    /// Continues after a failed hand-over, or after the database has rejected the term. This method cancels the old
    /// work, and new work gets a new object for the same term.
    /// </summary>
    public async Task ResumeAsync(LeadershipTerm ended)
    {
        TrackedLeadership? resumed = null;
        lock (_lock)
        {
            if (_leadership is { } tracked && ReferenceEquals(tracked.LeadershipTerm, ended))
            {
                resumed = tracked;
                _leadership = null;
            }
        }

        if (resumed is not null)
            await resumed.LostSource.CancelAsync().ConfigureAwait(false);
    }

    private TrackedLeadership Track(EngineLeadership leadership)
    {
        if (Volatile.Read(ref _leadership) is { } tracked && tracked.Leadership == leadership)
            return tracked;

        lock (_lock)
        {
            if (_leadership is { } kept && kept.Leadership == leadership)
                return kept;

            // A caller that read its leadership before a newer one began must not replace the newer one.
            TrackedLeadership added = _leadership is { LostSource.IsCancellationRequested: false } lapsed
                && lapsed.Leadership.Term == leadership.Term
                    ? new TrackedLeadership(leadership, lapsed.LeadershipTerm, lapsed.LostSource)
                        { IsEnding = lapsed.IsEnding }
                    : Begin(leadership);
            if (_leadership is null || _leadership.Leadership.Term <= leadership.Term)
                _leadership = added;
            leadership.Lost.UnsafeRegister(_ => OnLapsed(added), state: null);
            return added;
        }
    }

    private TrackedLeadership Begin(EngineLeadership leadership)
    {
        CancellationTokenSource lost = new();
        return new TrackedLeadership(
            leadership,
            new LeadershipTerm(leadership.Term, lost.Token)
            {
                FencingRefusal = engine.FencingRefusal,
                BeganAt = clock.GetTimestamp(),
                Confirm = ConfirmAsync,
                Prove = ProveAsync,
                Restart = term => _ = ResumeAsync(term),
                Resign = cause => Unfit?.Invoke(cause),
                Scope = scope,
                TaskRestarts = task => ClusterInstruments.CountRestart(engine.Status.NodeId, task),
            },
            lost);
    }

    private void OnLapsed(TrackedLeadership tracked)
    {
        if (MayBeRenewed(tracked))
            _ = EndUnlessRenewedAsync(tracked);
        else
            End(tracked);
    }

    private async Task EndUnlessRenewedAsync(TrackedLeadership tracked)
    {
        // The work must be cancelled before another node leads, also if the thread pool is starved.
        await Task.Delay(MaxLeaseLapse, DedicatedTimers.For(clock), tracked.LeadershipTerm.Lost)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        End(tracked);
    }

    private void End(TrackedLeadership tracked)
    {
        lock (_lock)
        {
            if (ReferenceEquals(_leadership, tracked))
                _leadership = null;
            else if (ReferenceEquals(_leadership?.LeadershipTerm, tracked.LeadershipTerm))
                return; // The lease was renewed.
        }

        bool isUnplanned = !tracked.IsEnding && !tracked.LostSource.IsCancellationRequested;
        if (isUnplanned)
            pool?.Explain("its leadership");
        tracked.LostSource.Cancel();
    }

    private bool MayBeRenewed(TrackedLeadership tracked) =>
        engine.Status is { Role: ClusterRole.Leader } status && status.Term == tracked.Leadership.Term;

    /// <summary>Whether a leadership is held. If its lease just ran out, waits until it is renewed or lost.</summary>
    private async ValueTask<bool> ConfirmAsync(LeadershipTerm leadershipTerm)
    {
        while (!IsHeld(leadershipTerm))
        {
            if (leadershipTerm.Lost.IsCancellationRequested)
                return false;

            // On a busy machine, each confirmation can take longer than the lease that it gives.
            if (engine is IOutlastsLateRenewals
                && await engine.ConfirmLeadershipAsync(default).ConfigureAwait(false) is { } confirmed
                && Track(confirmed).LeadershipTerm == leadershipTerm)
            {
                return true;
            }

            await Task.Delay(LapseCheckInterval, clock, leadershipTerm.Lost)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return true;
    }

    private async ValueTask<bool> ProveAsync(LeadershipTerm leadershipTerm)
    {
        // An engine can fail to confirm a lease that it renews a moment later.
        while (await ConfirmAsync(leadershipTerm).ConfigureAwait(false))
        {
            EngineLeadership? confirmed = await engine.ConfirmLeadershipAsync(default).ConfigureAwait(false);
            if (confirmed is not null)
                return confirmed.Value.Term == leadershipTerm.Term;
            await Task.Delay(LapseCheckInterval, clock, leadershipTerm.Lost)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return false;
    }

    /// <summary>Pairs the engine's leadership with the <c>LeadershipTerm</c> that applications see.</summary>
    private sealed class TrackedLeadership(
        EngineLeadership leadership, LeadershipTerm leadershipTerm, CancellationTokenSource lost)
    {
        private volatile bool _isEnding;

        public EngineLeadership Leadership => leadership;

        public LeadershipTerm LeadershipTerm => leadershipTerm;

        /// <summary>Cancels the work of the leadership.</summary>
        public CancellationTokenSource LostSource => lost;

        public bool IsEnding
        {
            get => _isEnding;
            set => _isEnding = value;
        }
    }
}
