using Catga.Cluster.DependencyInjection;
using Catga.Raft.Hosting;
using Catga.TestKit.Clocks;
using Catga.TestKit.Logs;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Tests.Fakes;

/// <summary>A node with an application's services and a Raft host that the test controls. It opens no port.</summary>
internal sealed class NodeWithFakeRaft : IAsyncDisposable
{
    private readonly ServiceProvider _services;

    internal NodeWithFakeRaft(Action<IServiceCollection>? configure = null)
    {
        IServiceCollection services = new ServiceCollection()
            .AddLogging(logging => logging.AddProvider(Log))
            .AddSingleton<IConfiguration>(new ConfigurationBuilder().Build())
            .AddSingleton<IRaftHost>(Host)
            .AddSingleton<TimeProvider>(Clock)
            .AddSingleton<IClusterForwarder>(Forwarder)
            .AddSingleton<CallLog>()
            .AddSingleton<Parking>()
            .AddCatga();
        services.UseInMemoryConfigurationStorage().JoinCluster(FakeRaftHost.Here, [FakeRaftHost.There]);
        services.AddCatgaCluster(settings => settings.Secret = "a secret of many letters");
        configure?.Invoke(services);
        _services = services.BuildServiceProvider(
            new ServiceProviderOptions { ValidateScopes = true });
    }

    internal FakeRaftHost Host { get; } = new();

    internal FakeTimeProvider Clock { get; } = new();

    internal FakeForwarder Forwarder { get; } = new();

    internal LogLineRecorder Log { get; } = new();

    internal IServiceProvider Services => _services;

    internal IClusterCoordinator Coordinator => _services.GetRequiredService<IClusterCoordinator>();

    internal IMediator Mediator => _services.GetRequiredService<IMediator>();

    internal Parking Parking => _services.GetRequiredService<Parking>();

    internal CallLog CallLog => _services.GetRequiredService<CallLog>();

    public ValueTask DisposeAsync() => _services.DisposeAsync();
}
