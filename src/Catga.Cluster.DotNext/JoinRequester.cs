using Catga.Background;
using Catga.Cluster.Engines;
using Catga.Cluster.Forwarding.Sending;
using Catga.Raft.Hosting.Runtime;
using Catga.Raft.Hosting.Transport;

namespace Catga.Cluster.DotNext;

/// <summary>With <c>Cluster:JoinsExisting</c>, asks the members in turn to add this node, until one succeeds.</summary>
internal sealed class JoinRequester(
    IOptions<RaftClusterConfiguration> cluster,
    IClusterEngine engine,
    IServiceProvider services,
    IHostApplicationLifetime lifetime,
    ILogger<JoinRequester> logger)
    : BackgroundService
{
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly LogThrottle _logThrottle = new(BootClock.Best);
    private volatile bool _hasJoined;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        RaftClusterConfiguration settings = cluster.Value;
        string self = Endpoints.Format(settings.LocalAddress);
        string[] members = [.. settings.Members.Select(member => Endpoints.Format(new Uri(member))).Except([self])];

        // Startup warns about a node that has no persistent log.
        if (!settings.JoinsExisting || engine is not DotNextEngine { FencingRefusal: null } || members.Length == 0)
            return;

        // The leader sends its log to this node, so the server must be listening.
        using (CancellationTokenSource started =
            CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStarted, stoppingToken))
        {
            await Task.Delay(Timeout.Infinite, started.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // If an operator adds this node first and removes it later, it stays removed until it restarts.
        using IDisposable subscription = engine.OnChanged(NoteMembership);
        NoteMembership();
        for (int next = 0; !_hasJoined && !stoppingToken.IsCancellationRequested; next = (next + 1) % members.Length)
        {
            if (await RequestAsync(members[next], self, stoppingToken).ConfigureAwait(false) is not { } reason)
                return;
            if (!_hasJoined && !stoppingToken.IsCancellationRequested && _logThrottle.ShouldLog(members[next], reason))
                DotNextLog.NotAdded(logger, members[next], reason);
            await Task.Delay(RetryDelay, BootClock.Best, stoppingToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void NoteMembership()
    {
        EngineStatus status = engine.Status;
        if (status.LeaderNodeId is not null && status.Members.Any(member => member.NodeId == status.NodeId))
            _hasJoined = true;
    }

    /// <summary>Returns null if this node is a member; otherwise, the reason.</summary>
    private async Task<string?> RequestAsync(string member, string self, CancellationToken cancellationToken)
    {
        using TimeLimit limit = new(AttemptTimeout, BootClock.Best, cancellationToken);
        try
        {
            MembershipClient client = new(member, services.GetRequiredService<HttpCommandTransport>());
            return (await client.AddAsync(self, limit.Token).ConfigureAwait(false)).Error?.Message;
        }
        catch (OperationCanceledException)
        {
            return $"It did not respond within {AttemptTimeout.TotalSeconds} seconds.";
        }
    }
}
