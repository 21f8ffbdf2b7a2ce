namespace Catga.Cluster.DotNext;

/// <summary>Runs DotNext's hosted service, and makes every request to stop it wait for the same shutdown.</summary>
/// <remarks>
/// <c>WebApplicationFactory</c> stops a host twice at once, and disposes it when one call returns. DotNext returns from
/// the second call immediately, and then fails in the first.
/// </remarks>
internal sealed class SharedStop(IHostedService cluster) : IHostedService
{
    private readonly Lock _lock = new();
    private Task? _stopped;

    /// <summary>Changes the registration that <c>ConfigureLocalNode</c> has just added.</summary>
    public static void AddTo(IServiceCollection services)
    {
        ServiceDescriptor hosted = services.Last(static service => service.ServiceType == typeof(IHostedService));
        services[services.IndexOf(hosted)] = ServiceDescriptor.Singleton<IHostedService>(
            provider => new SharedStop((IHostedService)hosted.ImplementationFactory!(provider)));
    }

    public Task StartAsync(CancellationToken cancellationToken) => cluster.StartAsync(cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
            return _stopped ??= cluster.StopAsync(cancellationToken);
    }
}
