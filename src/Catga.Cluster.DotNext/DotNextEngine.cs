using System.Collections.ObjectModel;
using System.Net;
using Catga.Background;
using Catga.Cluster.Engines;
using Catga.Raft.Hosting.Runtime;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Catga.Cluster.DotNext;

/// <summary>
/// Uses a DotNext cluster as the engine. DotNext elects the leader, and this class keeps asking a majority whether this
/// node still leads.
/// </summary>
internal sealed class DotNextEngine
    : LifecycleService, IClusterEngine, IOutlastsLateRenewals, IAwaitsSuccessor, IHasLimits, IDisposable
{
    // Terms and grants share the 63 bits of a token: 134 million terms with 68 billion tokens each.
    private const long TokensPerTerm = 1L << 36;

    // A renewal that takes this much longer than the lease is reported.
    private static readonly TimeSpan LongRenewal = TimeSpan.FromSeconds(1);

    private readonly IDotNextTransport _transport;
    private readonly IRaftCluster _raft;
    private readonly PeerFailures _failures;
    private readonly string _endpoint;
    private readonly IHostApplicationLifetime _lifetime;
    private readonly ILogger _logger;
    private readonly ElectionBreak _break;
    private readonly MemberDirectory _directory;
    private readonly DotNextMembership _membership;
    private readonly TimeSpan _leaseTime;
    private readonly SubscriberNotifier<DotNextEngine> _subscribers;
    private Leader _leader = new(null, 0);
    private volatile DotNextLeadership? _leadership;
    private long _tokens;

    public DotNextEngine(
        IDotNextTransport transport,
        PeerFailures failures,
        IOptions<RaftClusterConfiguration> cluster,
        IHostApplicationLifetime lifetime,
        ILogger<DotNextEngine> logger)
    {
        _transport = transport;
        _raft = transport.Cluster;
        _failures = failures;
        _lifetime = lifetime;
        _logger = logger;
        _endpoint = transport.FindEndpoint(transport.LocalAddress, ReadOnlyDictionary<string, string>.Empty)
            ?? cluster.Value.LocalNodeEndpoint;
        _subscribers = new SubscriberNotifier<DotNextEngine>(keepsAll: false, logger);
        _break = new ElectionBreak(transport);
        _directory = new MemberDirectory(transport, _break, () => _subscribers.Publish(this));
        _membership = new DotNextMembership(transport);

        // The factor allows for clocks that run at different speeds.
        _leaseTime = transport.ElectionTimeout * 0.9;
    }

    /// <summary>Whether this node was the only member of its cluster at startup.</summary>
    public bool StartsAlone { get; private set; }

    public string? FencingRefusal => _raft.AuditTrail is WriteAheadLog
        ? null
        : "DotNext has no persistent log, so its terms restart at 1 when all nodes restart, and fencing tokens would "
            + "decrease. Set Cluster:PersistentStatePath, or call UsePersistentLog if you configure the cluster "
            + "yourself.";

    // No other node can replace an only member, however long its process pauses.
    public EngineLeadership? Leadership =>
        _leadership is { } own && (own.IsConfirmed || IsOnlyMember) ? own.Elected : null;

    public EngineLeadership? ElectedLeadership => _leadership?.Elected;

    public Task Succession => _break.Ended;

    public EngineStatus Status
    {
        get
        {
            Leader leader = Volatile.Read(ref _leader);
            string? leaderEndpoint = leader.Member switch
            {
                null => null,
                { IsRemote: false } => _endpoint,
                var remote => _directory.FindEndpoint(remote.EndPoint),
            };
            IReadOnlyList<ClusterMember> members = _directory.Members;
            return new EngineStatus
            {
                NodeId = _transport.NameOf(_transport.LocalAddress),
                Endpoint = _endpoint,
                Role = leader.Member is { IsRemote: false } ? ClusterRole.Leader : ClusterRole.Follower,
                Term = leader.Member is null ? _raft.AuditTrail.Term : leader.Term,
                LeaderNodeId = leaderEndpoint is null ? null : _transport.NameOf(leader.Member!.EndPoint),
                LeaderEndpoint = leaderEndpoint,
                Problem = leaderEndpoint is null ? ExplainMissingLeader(leader.Member, members) : null,
                Members = members,
                CommitIndex = _raft.AuditTrail.LastCommittedEntryIndex,
            };
        }
    }

    private bool IsOnlyMember => _raft.Members.Count == 1;

    // Several causes can rule out one feature. The first one has the most useful remedy.
    public IEnumerable<EngineLimit> FindLimits(ClusterSettingsInUse settings) => _transport.FindLimits(settings)
        .Concat(DotNextLimits.OfEveryCluster(settings))
        .Concat(FencingRefusal is null ? [] : DotNextLimits.WithoutPersistentLog(settings))
        .DistinctBy(limit => limit.Name, StringComparer.Ordinal);

    public IDisposable OnChanged(Action changed) => _subscribers.Add(_ => changed());

    public async ValueTask<EngineLeadership?> ConfirmLeadershipAsync(CancellationToken cancellationToken)
    {
        if (_leadership is not { Elected: not null } own)
            return null;
        try
        {
            await RenewAsync(own, cancellationToken).ConfigureAwait(false);
            return own.Elected;
        }
        catch (Exception failure) when (IsStepDown(failure) && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    public async ValueTask<CatgaError?> StepDownAsync(string? successor, CancellationToken cancellationToken)
    {
        if (successor is not null)
            return CatgaError.Invalid("DotNext elects the next leader itself. Hand leadership over without naming a "
                + "successor.");

        try
        {
            // On any other node DotNext would make the leader resign.
            if (ElectedLeadership is not null && await _raft.ResignAsync(cancellationToken).ConfigureAwait(false))
            {
                if (_directory.Members.Count(member => member is { Role: MemberRole.Voter, IsHealthy: true }) > 1)
                    await _break.BeginAsync().ConfigureAwait(false);
                return null;
            }
        }
        catch (MemberUnavailableException)
        {
            // This node has just lost its leadership, and DotNext has asked the next leader.
        }

        return ClusterErrors.NotLeader(Status.LeaderEndpoint);
    }

    public async ValueTask<FencingToken?> NextFencingTokenAsync(CancellationToken cancellationToken) =>
        await ConfirmLeadershipAsync(cancellationToken).ConfigureAwait(false) is { } leadership
            ? new FencingToken(checked(leadership.Term * TokensPerTerm + Interlocked.Increment(ref _tokens)))
            : null;

    public async ValueTask<CatgaError?> ChangeMemberAsync(
        MemberChange change, string member, CancellationToken cancellationToken)
    {
        try
        {
            return await _membership.ChangeAsync(change, member, cancellationToken).ConfigureAwait(false);
        }
        catch (NotLeaderException)
        {
            return ClusterErrors.NotLeader(Status.LeaderEndpoint);
        }
    }

    // Subscribes before DotNext starts, so that no election is missed. Only a TCP cluster can be running already.
    public override async Task StartingAsync(CancellationToken cancellationToken)
    {
        bool isRunning = _raft.Readiness.IsCompleted;
        _raft.LeaderChanged += (_, leader) => OnLeaderChanged(leader);
        Leader none = Volatile.Read(ref _leader);
        if (_raft.Leader is { IsRemote: true } current)
            Interlocked.CompareExchange(ref _leader, new Leader(current, _raft.AuditTrail.Term), none);
        await _transport.StartingAsync(cancellationToken).ConfigureAwait(false);

        IReadOnlyCollection<EndPoint> stored =
            await _transport.LoadMembersAsync(cancellationToken).ConfigureAwait(false);
        StartsAlone = stored.Count == 0
            ? _transport.IsColdStart
            : stored.All(member => _transport.NameOf(member) == Status.NodeId);

        // An only member leads without an election. In its former term, it would repeat its fencing tokens.
        if (StartsAlone && !isRunning && FencingRefusal is null)
        {
            await _raft.AuditTrail
                .IncrementTermAsync(ClusterMemberId.FromEndPoint(_transport.LocalAddress), cancellationToken)
                .ConfigureAwait(false);
        }

        _ = _directory.RunAsync(_lifetime.ApplicationStopping);
        _ = LeadAsync(_lifetime.ApplicationStopping);
    }

    public override Task StartedAsync(CancellationToken cancellationToken)
    {
        _directory.Refresh(_lifetime.ApplicationStopping);
        return _transport.StartedAsync(cancellationToken);
    }

    public void Dispose() => _membership.Dispose();

    private string? ExplainMissingLeader(IClusterMember? leader, IReadOnlyList<ClusterMember> members)
    {
        if (leader is not null && members.Any(member => member.Endpoint == RaftClusterConfiguration.NoEndpoint
            && member.NodeId == _transport.NameOf(leader.EndPoint)))
        {
            return $"The leader has not sent the address of its server in the metadata '{TcpTransport.EndpointKey}'.";
        }

        // Unlike the embedded Raft, DotNext needs only a majority for its first election. Over TCP, a member that has
        // never responded has no HTTP address, so the list contains IDs.
        string silent = string.Join(", ", members
            .Where(member => !member.IsHealthy
                && (_raft.AuditTrail.Term == 0 || member.Endpoint == RaftClusterConfiguration.NoEndpoint))
            .Select(member => member.NodeId));
        return _failures.Describe(members)
            ?? (silent.Length > 0 ? $"A leader needs a majority. These members do not respond: {silent}." : null);
    }

    // DotNext calls this under the lock that guards term changes, so the leader and the term are consistent.
    private void OnLeaderChanged(IClusterMember? leader)
    {
        // A stopping node gets no heartbeats after its server has closed, but still forwards the accepted requests.
        if (leader is null && _lifetime.ApplicationStopping.IsCancellationRequested
            && Volatile.Read(ref _leader).Member is { IsRemote: true })
        {
            return;
        }

        Volatile.Write(ref _leader, new Leader(leader, _raft.AuditTrail.Term));
        _subscribers.Publish(this);
        if (leader is not null)
            ThreadPool.UnsafeQueueUserWorkItem(_ => _directory.Refresh(_lifetime.ApplicationStopping), state: null);
    }

    private async Task LeadAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                CancellationToken elected = await _raft.WaitForLeadershipAsync(cancellationToken).ConfigureAwait(false);

                // Either the term belongs to this election, or the "elected" token is already canceled.
                await HoldAsync(Volatile.Read(ref _leader).Term, elected).ConfigureAwait(false);
            }
        }
        catch (Exception) when (cancellationToken.IsCancellationRequested)
        {
            // The node shuts down.
        }
        catch (Exception failure)
        {
            DotNextLog.Stopped(_logger, failure);

            // DotNext never recovers by itself. The exit code makes an orchestrator restart the process.
            Environment.ExitCode = 1;
            _lifetime.StopApplication();
        }
    }

    // Renews the lease until this node steps down, and DotNext cancels the token.
    private async Task HoldAsync(long term, CancellationToken cancellationToken)
    {
        DotNextLeadership own = _leadership = new(term, _leaseTime, cancellationToken);
        try
        {
            while (true)
            {
                // The lease counts from the request, so a slow response leaves no time for a pause.
                Task pause = Task.Delay(_leaseTime / 4, DotNextLeadership.Clock, cancellationToken);
                Task renewal = RenewAsync(own, cancellationToken);
                await renewal.WaitAsync(_leaseTime + LongRenewal, DotNextLeadership.Clock, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!renewal.IsCompleted && !IsOnlyMember && own.Elected is not null)
                    DotNextLog.RenewalIsLate(_logger, (_leaseTime + LongRenewal).TotalMilliseconds, term);
                await renewal.ConfigureAwait(false);
                await pause.ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (IsStepDown(failure))
        {
            // The next election decides whether this node leads again.
        }
        finally
        {
            await own.EndAsync().ConfigureAwait(false);
            _subscribers.Publish(this);
        }
    }

    private async Task RenewAsync(DotNextLeadership own, CancellationToken cancellationToken)
    {
        long askedAt = DotNextLeadership.Clock.GetTimestamp();
        await _raft.ForceReplicationAsync(cancellationToken).ConfigureAwait(false);
        if (own.Confirm(askedAt))
            _subscribers.Publish(this);
    }

    // DotNext disposes the state of its leader while calls are still using it.
    private static bool IsStepDown(Exception failure) =>
        failure is OperationCanceledException or NotLeaderException or ObjectDisposedException;

    private sealed record Leader(IClusterMember? Member, long Term);
}
