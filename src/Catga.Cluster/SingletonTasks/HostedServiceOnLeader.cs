using Catga.Background;

namespace Catga.Cluster.SingletonTasks;

/// <summary>Hosts an ordinary hosted service while this node leads, with a new instance for each start.</summary>
internal sealed class HostedServiceOnLeader<TService>(
    string name,
    Func<IServiceProvider, TService> create,
    IServiceScopeFactory scopes,
    IClusterCoordinator coordinator,
    IOptions<HostOptions> hostOptions,
    TimeProvider clock,
    ILogger<TService> logger)
    : SingletonTaskRunner(coordinator, logger, clock: clock)
    where TService : class, IHostedService
{
    private readonly TimeProvider _clock = clock;

    internal override string SharedName => name;

    protected override string TaskName => name;

    protected override async Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken)
    {
        // The scope disposes the transient dependencies of each instance.
        AsyncServiceScope scope = scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            TService service = create(scope.ServiceProvider);
            try
            {
                await RunAsync(service, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                if (service is IAsyncDisposable disposable)
                    await disposable.DisposeAsync().ConfigureAwait(false);
                else
                    (service as IDisposable)?.Dispose();
            }
        }
    }

    private async Task RunAsync(TService service, CancellationToken cancellationToken)
    {
        IHostedLifecycleService? lifecycle = service as IHostedLifecycleService;
        try
        {
            if (lifecycle is not null)
                await lifecycle.StartingAsync(cancellationToken).ConfigureAwait(false);
            await service.StartAsync(cancellationToken).ConfigureAwait(false);
            if (lifecycle is not null)
                await lifecycle.StartedAsync(cancellationToken).ConfigureAwait(false);

            // As in the host, a service whose ExecuteAsync has returned stays started.
            if (service is BackgroundService { ExecuteTask: { } executing })
                await executing.WaitAsync(cancellationToken).ConfigureAwait(false);
            await Task.Delay(Timeout.InfiniteTimeSpan, _clock, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await StopAsync(service, lifecycle).ConfigureAwait(false);
        }
    }

    private async Task StopAsync(TService service, IHostedLifecycleService? lifecycle)
    {
        using TimeLimit limit = new(hostOptions.Value.ShutdownTimeout, _clock, CancellationToken.None);
        try
        {
            if (lifecycle is not null)
                await lifecycle.StoppingAsync(limit.Token).ConfigureAwait(false);
            await service.StopAsync(limit.Token).ConfigureAwait(false);
            if (lifecycle is not null)
                await lifecycle.StoppedAsync(limit.Token).ConfigureAwait(false);
        }
        finally
        {
            // The next instance must not start on this node while this one still runs.
            if (service is BackgroundService { ExecuteTask: { } executing })
                await executing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
