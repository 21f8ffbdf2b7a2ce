using System.Runtime.CompilerServices;
using Catga.Background;
using Catga.Cluster.Engines;
using Catga.Cluster.Leadership;
using Catga.Cluster.Listeners;
using Catga.Raft.Hosting.Runtime;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;

namespace Catga.Cluster.Leases;

/// <summary>Elects the leader with leases that all nodes can read and change, for example in their database.</summary>
/// <remarks>
/// An iteration starts on the engine's timer thread and continues on the thread that gets the store's response. With a
/// database, a renewal thus never waits for the thread pool. Callers of the engine return to the pool.
/// </remarks>
internal sealed class LeaseEngine
    : LifecycleService, IClusterEngine, IStartsBeforeHost, IExtendsLocksDuringElection, IAvoidsLeadership,
      IPollsMembers, IHasLimits, IDatabaseElection, IDisposable
{
    private readonly ILeaseStore _store;
    private readonly LeaseLeaderElector _elector;
    private readonly LeaseAcquisitionPolicy _policy;
    private readonly IHostApplicationLifetime _lifetime;
    private readonly ILogger _logger;
    private readonly TimeProvider _clock;
    private readonly SubscriberNotifier<LeaseEngine> _subscribers;
    private readonly CancellationTokenSource _stopped = new();
    private readonly ThreadPoolStarvationMonitor? _pool;
    private readonly IServer? _server;
    private readonly Lazy<Task> _runTask;
    private volatile NodeDescription? _duplicateNode;
    private volatile bool _isFailing;
    private long _refusedTerm;

    public LeaseEngine(
        ILeaseStore store, LeaseAcquisitionPolicy policy, IHostApplicationLifetime lifetime,
        ILogger<LeaseEngine> logger, LeaseClock? clock = null, ThreadPoolStarvationMonitor? pool = null,
        IServer? server = null)
    {
        _server = server;
        _store = store;
        _policy = policy;
        _lifetime = lifetime;
        _logger = logger;
        _pool = pool;
        _clock = clock?.Value ?? new DedicatedTimers(BootClock.Best);
        _runTask = new Lazy<Task>(BeginAsync);
        _subscribers = new SubscriberNotifier<LeaseEngine>(keepsAll: false, logger);
        _elector = new LeaseLeaderElector(store, policy, _clock, () => _subscribers.Publish(this));
    }

    public string? FencingRefusal => null;

    public EngineStatus Status =>
        _elector.Status is ({ LeaderNodeId: null } or { Role: ClusterRole.Leader }) and var status
        && Problem is { } problem
            ? status with { Problem = problem }
            : _elector.Status;

    public EngineLeadership? Leadership => _elector.Leadership;

    public TermHistory TermHistory => _elector.TermHistory;

    public TimeSpan MaxIdleTime => _policy.MaxIdleTime;

    /// <inheritdoc cref="LeaseLeaderElector.IsRejected"/>
    public bool IsRejected
    {
        get => _elector.IsRejected;
        set => _elector.IsRejected = value;
    }

    private string? Problem => _store.AwaitedLock
        ?? (_isFailing ? "This node cannot reach the cluster leases. See its log for details." : null)
        ?? (_duplicateNode is null ? null : "Another process has the same name as this node. See the log for details.");

    public IDisposable OnChanged(Action changed) => _subscribers.Add(_ => changed());

    /// <summary>Records that the database rejected a commit in a term. The next iteration finds out why.</summary>
    public void OnCommitRejected(long term) => Volatile.Write(ref _refusedTerm, term);

    public void AvoidLeadership(bool avoids) => _elector.IsDrained = avoids;

    // If startup has failed early, the engine has never used the store.
    public Task RefreshMembersAsync(CancellationToken cancellationToken) =>
        _elector.IsListening ? OnPoolAsync(_elector.ReadAsync(cancellationToken)) : Task.CompletedTask;

    public void OnLocksInUse(TimeSpan timeToLive) => _elector.RenewalGaps.OnLocksInUse(timeToLive);

    public TimeSpan CountAgainstLock(TimeSpan sinceRenewal) => _elector.RenewalGaps.CountAgainstLock(sinceRenewal);

    public Task<TimeSpan?> ConfirmSilenceAsync() => _elector.ConfirmSilenceAsync(_stopped.Token);

    public async ValueTask<EngineLeadership?> ConfirmLeadershipAsync(CancellationToken cancellationToken) =>
        (await ProveAsync(needsVersion: false, cancellationToken).ConfigureAwait(false))?.Leadership;

    // Each version of the leader's lease is greater than all earlier ones, also those of other leaders.
    public async ValueTask<FencingToken?> NextFencingTokenAsync(CancellationToken cancellationToken) =>
        await ProveAsync(needsVersion: true, cancellationToken).ConfigureAwait(false) is { } proof
            ? new FencingToken(proof.Version)
            : null;

    public async ValueTask<CatgaError?> StepDownAsync(string? successor, CancellationToken cancellationToken)
    {
        try
        {
            return await OnPoolAsync(_elector.StepDownAsync(successor, cancellationToken)).ConfigureAwait(false);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            // The leadership has ended here, but the others have to wait for the end of the lease.
            LeaseLog.NotReleased(_logger, failure.Message, _policy.Duration);
            return null;
        }
    }

    // Nodes add themselves and do not vote, so no setting for elections or discovery applies.
    public IEnumerable<EngineLimit> FindLimits(ClusterSettingsInUse settings) =>
    [
        .. settings.Ignore(
            "Members", "JoinsExisting", "KeepMembersInMemory", "ElectionTimeout", "HeartbeatInterval",
            "PersistentStatePath", "Raft", "Membership:ReloadMembers", "Membership:DnsService",
            "Membership:CheckInterval", "Membership:RemoveAfter", "Membership:DemoteAfter", "Membership:MinVoters"),
        .. _policy.Self.SessionLock is null ? settings.Ignore("QuickTakeover") : [],
        .. settings.Ignore<IMemberSource>(),
        .. settings.Ignore<IFailureDetector>(),
        .. settings.IsRead("Etcd") ? [] : settings.Ignore("Etcd"),
    ];

    public async ValueTask<CatgaError?> ChangeMemberAsync(
        MemberChange change, string member, CancellationToken cancellationToken)
    {
        if (change == MemberChange.Demote)
            return CatgaError.Invalid("Members do not vote with this engine. Remove the member instead.");
        if (Leadership is null)
            return ClusterErrors.NotLeader(Status.LeaderEndpoint);
        if (change == MemberChange.Add)
        {
            return Status.Members.Any(known => known.Endpoint == member)
                ? null
                : CatgaError.Unavailable($"No node is running at {member}. A node adds itself when it starts.");
        }

        try
        {
            return await OnPoolAsync(_elector.RemoveAsync(member, cancellationToken)).ConfigureAwait(false) switch
            {
                true => null,
                false => CatgaError.Unavailable("The member was changed concurrently. Try again."),
                null => ClusterErrors.NotLeader(Status.LeaderEndpoint),
            };
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            return CatgaError.Unavailable($"The member was not removed. {failure.Message}");
        }
    }

    public void Start() => _ = _runTask.Value;

    // Starts before other hosted services, because they may wait for a leader during startup.
    public override Task StartingAsync(CancellationToken cancellationToken)
    {
        Start();
        return Task.CompletedTask;
    }

    // Stops after other hosted services, because the leader's work must have ended first.
    public override async Task StoppedAsync(CancellationToken cancellationToken)
    {
        await _stopped.CancelAsync().ConfigureAwait(false);
        if (_runTask.IsValueCreated)
            await _runTask.Value.ConfigureAwait(false);
        try
        {
            await _elector.LeaveAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            LeaseLog.NotReleased(_logger, failure.Message, _policy.Duration);
        }

        await ReturnToPool();
    }

    // If startup fails, the host is disposed without being stopped, so the loop may still be running.
    public void Dispose() => _stopped.Cancel();

    private static ConfiguredTaskAwaitable ReturnToPool() =>
        Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

    private static async Task<T> OnPoolAsync<T>(Task<T> work)
    {
        try
        {
            return await work.ConfigureAwait(false);
        }
        finally
        {
            await ReturnToPool();
        }
    }

    private Task BeginAsync()
    {
        _lifetime.ApplicationStarted.Register(() =>
        {
            _elector.OwnsAddress =
                _server?.Features.Get<IServerAddressesFeature>()?.Addresses is not { Count: > 0 } bound
                || bound.Any(address => ListenAddressClassifier.IsExclusive(address, new(_policy.Self.Endpoint)));
            _elector.IsListening = true;
        });
        _lifetime.ApplicationStopping.Register(() => _elector.IsStopping = true);

        // A caller that starts the engine must not pass on its context, such as its transaction.
        using (ExecutionContext.SuppressFlow())
            return Task.Run(RunAsync, CancellationToken.None);
    }

    private async Task<(EngineLeadership Leadership, long Version)?> ProveAsync(
        bool needsVersion, CancellationToken cancellationToken)
    {
        if (Leadership is null)
            return null;
        try
        {
            return await OnPoolAsync(_elector.ProveAsync(needsVersion, cancellationToken)).ConfigureAwait(false);
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            return null; // The election loop logs why the leases cannot be reached.
        }
    }

    private async Task RunAsync()
    {
        string? latest = null;
        string? logged = null;
        TimeSpan delay = _policy.PollInterval;
        while (!_stopped.IsCancellationRequested)
        {
            // If the thread pool is stuck, the process can do no work. Waiting for the pool lets its lease expire.
            if (_pool is { IsStuck: true })
                await ReturnToPool();
            try
            {
                await EndRefusedTermAsync().ConfigureAwait(false);
                bool hasWatched = await _elector.PollAsync(_stopped.Token).ConfigureAwait(false);
                if (hasWatched && logged is not null)
                    LeaseLog.Recovered(_logger);
                if (hasWatched)
                {
                    latest = null;
                    logged = null;
                    _isFailing = false;
                }

                delay = _policy.PollInterval;
            }
            catch (Exception failure) when (!_stopped.IsCancellationRequested)
            {
                _isFailing = true;

                // A problem is logged when it has occurred twice, and then only once, however long it lasts.
                string reason = _store.AwaitedLock ?? failure.Message;
                if (reason == latest && latest != logged)
                    LeaseLog.Failed(_logger, logged = reason);
                latest = reason;
                delay = ExponentialBackoff.Delay(failures: 2, delay, _policy.MaxBackoff);
            }
            catch (Exception)
            {
                return; // The host has stopped, so the failure no longer matters.
            }

            LogDuplicateNode();
            await Task.Delay(NextDelay(delay), _clock, _stopped.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // If this node still has the lease, no successor has raised the fence. Only a new term writes the fence again.
    private async Task EndRefusedTermAsync()
    {
        if (Interlocked.Exchange(ref _refusedTerm, 0) is not 0 and long term
            && await _elector.EndIfHeldAsync(term, _stopped.Token).ConfigureAwait(false))
        {
            LeaseLog.FenceChanged(_logger);
        }
    }

    // A leader tries again quickly after a failure, and notices the end of its lease in time.
    private TimeSpan NextDelay(TimeSpan delay)
    {
        TimeSpan left = _elector.TimeLeft;
        if (left < TimeSpan.Zero)
            return delay;
        return left < _policy.PollInterval ? left + TimeSpan.FromMilliseconds(1) : _policy.PollInterval;
    }

    // Until this process listens, its predecessor may still be using the node name.
    private void LogDuplicateNode()
    {
        NodeDescription? duplicate = _elector.IsListening ? _elector.DuplicateNode : null;
        NodeDescription? before = _duplicateNode;
        _duplicateNode = duplicate;
        if (duplicate is not null && duplicate.Machine != before?.Machine)
            LeaseLog.NameIsTaken(_logger, _policy.Self.NodeId, duplicate.Machine, duplicate.Endpoint);
    }
}

/// <summary>
/// Replaces the clock of the leases. The application's own <see cref="TimeProvider"/> does not, because a lease needs a
/// clock that also counts while the machine sleeps.
/// </summary>
internal sealed record LeaseClock(TimeProvider Value);
