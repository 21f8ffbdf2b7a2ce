using Catga.Cluster;
using Catga.Cluster.Broadcasting;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Engines;
using Catga.Messaging;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Transport;
using Catga.Testing.Engines;
using Catga.Testing.Messages;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.FileProviders;

namespace Catga.Testing;

/// <summary>Replaces parts of an application in tests.</summary>
public static class TestingRegistrationExtensions
{
    /// <summary>
    /// Lets a test control when this node is the leader. Call this method before or after <c>AddCatgaCluster</c>, or
    /// without it.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="engine">The engine that controls the node's leadership.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddFakeEngine(this IServiceCollection services, FakeEngine engine)
    {
        ArgumentNullException.ThrowIfNull(engine);
        string endpoint = Endpoints.Format(engine.Node.Endpoint);
        services.AddLogging();
        services.TryAddSingleton<IHostEnvironment, TestEnvironment>();
        return services.AddFakeNode(engine.Node).JoinCluster(endpoint, [endpoint]);
    }

    /// <summary>
    /// Records all messages published on the message bus, and delivers them to the notification handlers in this
    /// process, or on all nodes with <c>AddMessageBroadcast</c>. Replaces other buses, so tests need no broker.
    /// </summary>
    /// <remarks>The bus is registered as a <see cref="RecordingMessageBus"/> singleton.</remarks>
    /// <param name="services">The application's services. Call this method last.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddRecordingMessageBus(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);

        // The bus that reaches the handlers of all nodes needs no broker either.
        bool isBroadcast = services.Any(service => service.ImplementationType == typeof(BroadcastMessageBus));
        services.RemoveAll<IMessageBus>();
        if (isBroadcast)
            services.AddSingleton<IMessageBus, BroadcastMessageBus>();
        else
            services.AddInProcessMessageBus();
        Type local = services.Last(service => service.ServiceType == typeof(IMessageBus)).ImplementationType!;
        services.TryAddSingleton<MessageHistory>();
        services.TryAddSingleton(provider =>
        {
            IMessageBus handlers = (IMessageBus)ActivatorUtilities.CreateInstance(provider, local);
            return new RecordingMessageBus(provider, provider.GetRequiredService<MessageHistory>())
            {
                Publishing = (envelope, cancellationToken) => handlers.PublishAsync(envelope, cancellationToken),
            };
        });
        services.Replace(ServiceDescriptor.Singleton<IMessageBus>(
            static provider => provider.GetRequiredService<RecordingMessageBus>()));
        return services;
    }

    internal static IServiceCollection AddFakeNode(this IServiceCollection services, FakeNode node)
    {
        services.AddCatgaCluster();
        services.AddClusterEngine<EmbeddedRaft>();
        services.Replace(ServiceDescriptor.Singleton<IRaftHost>(
            provider => node.WithState(provider.GetService<IReplicatedState>())));
        services.Replace(ServiceDescriptor.Singleton<IPeerClocks, SharedPeerClocks>());

        // Resolve the state at startup, so that it gets all log entries even before the application uses it.
        services.AddHostedService<ReplicatedStateInitializer>();
        return services.PostConfigure<RaftClusterConfiguration>(
            static options => options.Secret ??= "The nodes of a test share this secret.");
    }

    /// <summary>All nodes of a test have the same clock.</summary>
    private sealed class SharedPeerClocks(TimeProvider clock) : IPeerClocks
    {
        public DateTimeOffset? FindTime(NodeId node) => clock.GetUtcNow();
    }

    /// <summary>The environment of a container that belongs to no host.</summary>
    private sealed class TestEnvironment : IHostEnvironment
    {
        public string EnvironmentName { get; set; } = Environments.Development;

        public string ApplicationName { get; set; } = "Test";

        public string ContentRootPath { get; set; } = AppContext.BaseDirectory;

        public IFileProvider ContentRootFileProvider { get; set; } = new NullFileProvider();
    }

    private sealed class ReplicatedStateInitializer(IRaftHost host) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            _ = host.Status;
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
