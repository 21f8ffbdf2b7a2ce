using System.Diagnostics;
using Catga.Cluster.Engines;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Sending;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Runtime;

namespace Catga.Cluster.Leases;

/// <summary>Makes a node leave the leadership to the others if they reject its secret.</summary>
/// <remarks>
/// Any process that reaches the leases can take them, but no node with another secret could send it commands. Rejection
/// is mutual, so only the smaller side reacts.
/// </remarks>
internal sealed class RejectedNodeCheck(
    IClusterEngine engine,
    IServiceProvider services,
    IOptions<RaftClusterConfiguration> cluster,
    IOptions<RaftHostOptions> host,
    ILogger<LeaseEngine> logger)
    : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // If the leadership returns within this time, no other node can do better, for example because all secrets differ.
    private static readonly TimeSpan ReturnTime = TimeSpan.FromMinutes(1);

    private readonly HashSet<(string? NodeId, string Endpoint)> _accepting = [];
    private (string Rejecting, long At)? _lastHandOver;
    private (long Term, string Rejecting)? _keptLeadership;

    private bool HasCredentials =>
        (cluster.Value.Secret ?? host.Value.Secret) is not null || host.Value.Tls.ValidateClient is not null;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // With a secondary secret, this node may accept the commands of the nodes that reject it.
        if (engine is not LeaseEngine leases
            || services.GetService<LeaderProbeState>() is not { IsNeeded: true } probe
            || cluster.Value is { HasNoServer: true } or { Standby: true } or { Observer: true }
            || ClusterSecret.FindSecondary(cluster.Value, host.Value) is not null)
        {
            return;
        }

        while (!stoppingToken.IsCancellationRequested)
        {
            await CheckAsync(leases, probe, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // The application's clock may be a test clock that never advances.
            await Task.Delay(Interval, BootClock.Best, stoppingToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task CheckAsync(LeaseEngine leases, LeaderProbeState probe, CancellationToken cancellationToken)
    {
        EngineStatus status = leases.Status;
        if (status.LeaderEndpoint is not { } leader)
            return;

        EngineLeadership? leadership = leases.Leadership;
        string? rejecting = leadership is null && probe.FindProblem(leader) is null && !leases.IsRejected
            ? null
            : await FindRejectingSideAsync(status, cancellationToken).ConfigureAwait(false);
        leases.IsRejected = rejecting is not null;
        if (rejecting is null || leadership is not { Term: var term } || _keptLeadership == (term, rejecting))
            return;

        if (_lastHandOver is { } last && last.Rejecting == rejecting
            && BootClock.Best.GetElapsedTime(last.At) < ReturnTime)
        {
            _keptLeadership = (term, rejecting);
            LeaseLog.LeadsAlthoughRejected(logger, rejecting);
            return;
        }

        LeaseLog.YieldsToRejecting(logger, rejecting);
        _lastHandOver = (rejecting, BootClock.Best.GetTimestamp());
        _ = await services.GetRequiredService<IClusterCoordinator>()
            .HandOverAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the names of the nodes that reject this one, if they should lead; otherwise null.</summary>
    private async Task<string?> FindRejectingSideAsync(EngineStatus status, CancellationToken cancellationToken)
    {
        ClusterMember[] others =
        [
            .. status.Members.Where(member => member.NodeId != status.NodeId
                && member is { IsHealthy: true, Endpoint: not RaftClusterConfiguration.NoEndpoint }),
        ];
        _accepting.IntersectWith(others.Select(member => (member.NodeId, member.Endpoint)));
        ClusterMember[] unknown = [.. others.Where(member => !_accepting.Contains((member.NodeId, member.Endpoint)))];
        if (unknown is [])
            return null;

        // An unrecorded parent activity keeps the requests from starting a trace on any node.
        using Activity unrecorded = new Activity(nameof(RejectedNodeCheck)).Start();
        HttpCommandTransport transport = services.GetRequiredService<HttpCommandTransport>();
        NodeFailure?[] failures = await Task
            .WhenAll(unknown.Select(member => transport.ProbeAsync(member.Endpoint, cancellationToken)))
            .ConfigureAwait(false);
        _accepting.UnionWith(
            unknown.Where((_, index) => failures[index] is null).Select(member => (member.NodeId, member.Endpoint)));

        ClusterMember[] rejecting = [.. unknown.Where((_, index) => failures[index] is { IsUnauthorized: true })];
        bool isOutnumbered = rejecting.Length > _accepting.Count + (HasCredentials ? 1 : 0)
            && Array.Exists(rejecting, member => member.Role == MemberRole.Voter);
        return isOutnumbered ? string.Join(", ", rejecting.Select(member => member.NodeId)) : null;
    }
}
