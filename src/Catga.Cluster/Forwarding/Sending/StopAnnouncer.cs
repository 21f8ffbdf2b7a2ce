using System.Diagnostics;
using Catga.Background;
using Catga.Cluster.Leadership;
using Catga.Raft.Hosting.Runtime;
using Catga.Startup;

namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Tells the other nodes to send no further commands, just before this node closes its server.</summary>
/// <remarks>
/// The node waits up to two seconds for the others, and at most a tenth of ShutdownTimeout; custom forwarders do not
/// take part.
/// </remarks>
internal sealed class StopAnnouncer(
    LeaderProbeState probe,
    HostedServiceOrder order,
    IServiceProvider services,
    IOptions<RaftClusterConfiguration> cluster,
    IOptions<HostOptions> host,
    IHostApplicationLifetime? lifetime = null)
    : LifecycleService
{
    private static readonly TimeSpan MaxWaitForDisconnected = TimeSpan.FromMilliseconds(500);

    private bool _hasStarted;

    private bool IsNeeded => probe.IsNeeded && cluster.Value is { IsAlone: false, HasNoServer: false };

    public override Task StartedAsync(CancellationToken cancellationToken)
    {
        _hasStarted = true;
        if (IsNeeded && order.StopsOthersBeforeServer)
        {
            services.GetService<RuntimeWarnings>()?.Log(
                WarningCode.HostIgnoresOrder,
                "Hosted services are registered after the web server, so this node cannot tell the others when it "
                + "closes that server. A restart can then give catga.outcome_unknown. Register all services before "
                + "ConfigureWebHostDefaults, or use WebApplication.");
        }

        return Task.CompletedTask;
    }

    public override async Task StoppingAsync(CancellationToken cancellationToken)
    {
        // The server accepts commands for as long as the services that stop before it take.
        if (!Interlocked.Exchange(ref _hasStarted, false) || !IsNeeded || order.StopsOthersBeforeServer
            || host.Value.ServicesStopConcurrently)
        {
            return;
        }

        // After a signal, the callbacks of ApplicationStopping run on another thread, and can keep the server open for
        // a grace period. A second call waits for them, as the host does next.
        if (lifetime is { ApplicationStopping.IsCancellationRequested: true })
            lifetime.StopApplication();

        // The application's clock may be a test clock that never advances.
        using TimeLimit limit = new(ShutdownBudget.ForOtherProcesses(host.Value), BootClock.Best, cancellationToken);
        await AnnounceAsync(limit.Token).WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task AnnounceAsync(CancellationToken cancellationToken)
    {
        // An unrecorded parent activity keeps the requests from starting a trace on any node.
        using Activity unrecorded = new Activity(nameof(StopAnnouncer)).Start();
        IClusterCoordinator coordinator = services.GetRequiredService<IClusterCoordinator>();

        // A member that seems disconnected can still send commands. DotNext reports that just after it has resigned.
        await Task.WhenAll(
            from member in coordinator.Members
            where member.Endpoint != RaftClusterConfiguration.NoEndpoint && member.NodeId != coordinator.NodeId
            let sent = services.GetRequiredService<HttpCommandTransport>()
                .AnnounceStopAsync(member.Endpoint, cancellationToken)
            select member.IsHealthy ? sent : sent.WaitAsync(MaxWaitForDisconnected, BootClock.Best, cancellationToken))
            .ConfigureAwait(false);
    }
}

/// <summary>Reads the order of the hosted services, which stop in reverse order.</summary>
internal sealed class HostedServiceOrder(IServiceCollection services)
{
    private const string Server = "Microsoft.AspNetCore.Hosting.GenericWebHostService";

    public bool StopsOthersBeforeServer { get; } = services
        .Where(each => each.ServiceType == typeof(IHostedService) && !each.IsKeyedService)
        .SkipWhile(each => each.ImplementationType?.FullName != Server).Skip(1).Any();
}
