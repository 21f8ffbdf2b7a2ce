using Catga.Cluster.Engines;
using Catga.Raft.Hosting.Runtime;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Http;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.AspNetCore.Connections;

namespace Catga.Cluster.DotNext;

/// <summary>
/// Uses a DotNext cluster as the engine. DotNext elects the leader, and this class keeps asking a majority whether this
/// node still leads.
/// </summary>
internal sealed class DotNextEngine : IClusterEngine, IHostedLifecycleService
{
    // Terms and grants share the 63 bits of a token: 134 million terms with 68 billion tokens each.
    private const long TokensPerTerm = 1L << 36;

    private readonly IRaftHttpCluster _raft;
    private readonly IHostApplicationLifetime _lifetime;
    private readonly ILogger _logger;
    private readonly DotNextClusterSetup? _ownSetup;
    private readonly TimeSpan _leaseTime;
    private readonly SubscriberNotifier<DotNextEngine> _subscribers;
    private Leader _leader = new(null, 0);
    private Lease? _lease;
    private long _tokens;

    public DotNextEngine(
        IRaftHttpCluster raft,
        IOptions<HttpClusterMemberConfiguration> nodeOptions,
        IHostApplicationLifetime lifetime,
        ILogger<DotNextEngine> logger,
        DotNextClusterSetup? own = null)
    {
        (_raft, _lifetime, _logger, _ownSetup) = (raft, lifetime, logger, own);
        _subscribers = new SubscriberNotifier<DotNextEngine>(keepsAll: false, logger);

        // A node that has received a heartbeat votes for no other node during its election timeout. The factor allows
        // for clocks that run at different speeds.
        _leaseTime = TimeSpan.FromMilliseconds(nodeOptions.Value.LowerElectionTimeout) * 0.9;
    }

    public string? FencingRefusal => _raft.AuditTrail is WriteAheadLog
        ? null
        : "DotNext has no persistent log, so its terms restart at 1 when all nodes restart, and fencing tokens would "
            + "decrease. Set Cluster:PersistentStatePath, or call UsePersistentLog if you configure the cluster "
            + "yourself.";

    public EngineLeadership? Leadership => Volatile.Read(ref _lease)?.Leadership;

    public EngineStatus Status
    {
        get
        {
            Leader leader = Volatile.Read(ref _leader);
            string? leaderEndpoint = leader.Address is null ? null : Endpoints.Format(leader.Address);
            return new EngineStatus
            {
                NodeId = _raft.LocalMemberAddress.Authority,
                Endpoint = Endpoints.Format(_raft.LocalMemberAddress),
                Role = leader.Address == _raft.LocalMemberAddress ? ClusterRole.Leader : ClusterRole.Follower,
                Term = leader.Address is null ? _raft.AuditTrail.Term : leader.Term,
                LeaderNodeId = leader.Address?.Authority,
                LeaderEndpoint = leaderEndpoint,
                Members = [.. ((IRaftCluster)_raft).Members.Select(Translate)],
                CommitIndex = _raft.AuditTrail.LastCommittedEntryIndex,
            };
        }
    }

    public IDisposable OnChanged(Action changed) => _subscribers.Add(_ => changed());

    public async ValueTask<EngineLeadership?> ConfirmLeadershipAsync(CancellationToken cancellationToken)
    {
        if (Leadership is not { } leadership)
            return null;
        try
        {
            await _raft.ForceReplicationAsync(cancellationToken).ConfigureAwait(false);
            return Leadership == leadership ? leadership : null;
        }
        catch (NotLeaderException)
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
            if (Leadership is not null && await _raft.ResignAsync(cancellationToken).ConfigureAwait(false))
                return null;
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
        if (change == MemberChange.Demote)
            return CatgaError.Invalid("DotNext cannot remove a member's vote. Remove the member instead.");

        // Otherwise DotNext reports a success, but the members stay as they are.
        if (_raft.AuditTrail is not WriteAheadLog)
        {
            return CatgaError.Invalid(
                "DotNext can change its members only with a persistent log. Set Cluster:PersistentStatePath, or call "
                + "UsePersistentLog if you configure the cluster yourself.");
        }

        try
        {
            // All nodes have the endpoint of DotNext at the same path.
            Uri? address = change == MemberChange.Add
                ? new Uri(new Uri(member), _raft.LocalMemberAddress.AbsolutePath)
                : ((IRaftCluster)_raft).Members.Select(AddressOf).FirstOrDefault(known => known.Authority == member);
            bool isDone = address is null || await (change == MemberChange.Add
                ? _raft.AddMemberAsync(address, cancellationToken)
                : _raft.RemoveMemberAsync(address, cancellationToken)).ConfigureAwait(false);

            // DotNext also returns false if an earlier attempt has already made the change.
            bool isAdding = change == MemberChange.Add;
            isDone = isDone || await IsMemberAsync(address!, cancellationToken).ConfigureAwait(false) == isAdding;
            return isDone ? null : CatgaError.Unavailable(
                "DotNext did not change the members. Check that the node is running, and try again. On a busy machine, "
                + "increase Cluster:ElectionTimeout, which limits how long the leader waits for each response.");
        }
        catch (NotLeaderException)
        {
            return ClusterErrors.NotLeader(Status.LeaderEndpoint);
        }
    }

    // Subscribes before DotNext starts, so that no election is missed.
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        if (_ownSetup is not null)
            await _ownSetup.AddFirstMembersAsync(cancellationToken).ConfigureAwait(false);
        _raft.LeaderChanged += (_, leader) => OnLeaderChanged(leader);
        _ = LeadAsync(_lifetime.ApplicationStopping);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // Reads the storage, because DotNext updates its member list only after a delay.
    private async ValueTask<bool> IsMemberAsync(Uri address, CancellationToken cancellationToken) =>
        _raft.AuditTrail.ConfigurationStorage is IClusterConfigurationStorage<UriEndPoint> storage
        && (await storage.LoadConfigurationAsync(cancellationToken).ConfigureAwait(false)).Members
            .Any(member => member.Uri == address);

    // DotNext calls this under the lock that guards term changes, so the leader and the term are consistent.
    private void OnLeaderChanged(IClusterMember? leader)
    {
        Volatile.Write(ref _leader, new Leader(leader is null ? null : AddressOf(leader), _raft.AuditTrail.Term));
        _subscribers.Publish(this);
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
        }
    }

    // Renews the lease until a quorum does not respond in time, or this node steps down and DotNext cancels the token.
    private async Task HoldAsync(long term, CancellationToken cancellationToken)
    {
        Lease? lease = null;
        try
        {
            while (true)
            {
                TimeSpan asked = Now();
                await AskQuorumAsync(lease?.Remaining ?? _leaseTime, cancellationToken).ConfigureAwait(false);
                if (lease is null)
                {
                    Volatile.Write(ref _lease, lease = new Lease(term, Now, asked + _leaseTime, cancellationToken));
                    _subscribers.Publish(this);
                }
                else if (!lease.TryRenew(asked + _leaseTime))
                {
                    return;
                }

                await Task.Delay(_leaseTime / 4, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or NotLeaderException)
        {
            // The lease ends. The next election or quorum response decides whether this node leads again.
        }
        finally
        {
            if (lease is not null)
            {
                await lease.DisposeAsync().ConfigureAwait(false);
                _subscribers.Publish(this);
                if (!cancellationToken.IsCancellationRequested)
                    DotNextLog.LeaseExpired(_logger, _leaseTime.TotalMilliseconds, term);
            }
        }
    }

    private async Task AskQuorumAsync(TimeSpan longest, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(longest);
        await _raft.ForceReplicationAsync(limit.Token).ConfigureAwait(false);
    }

    private static TimeSpan Now() => BootClock.Best.GetElapsedTime(0);

    private static Uri AddressOf(IClusterMember member) => ((UriEndPoint)member.EndPoint).Uri;

    private static ClusterMember Translate(IRaftClusterMember member) => new(
        AddressOf(member).Authority,
        Endpoints.Format(AddressOf(member)),
        MemberRole.Voter,
        !member.IsRemote || member.Status == ClusterMemberStatus.Available);

    private sealed record Leader(Uri? Address, long Term);
}
