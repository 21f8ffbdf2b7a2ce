using System.Collections.Concurrent;
using Catga.Background;
using Catga.Jobs.Queues;
using Catga.Jobs.Tests.Simulation.Applications;
using Catga.Jobs.Tests.Simulation.Worlds;
using Catga.Messaging;
using Catga.Startup;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Tests.Simulation.Memory;

/// <summary>Runs Catga's hosted services on an in-memory store. It needs a thread pool with one thread.</summary>
internal sealed class InMemoryDeployment(SimulationContext world) : SimulationDeployment
{
    // Cached, because registering the services and building the JSON metadata would take most of a seed's time.
    private static readonly ConcurrentDictionary<Release, IServiceCollection> Registered = new();

    private readonly SimulatedDatabase _database = new(world);

    internal override bool HasExactTime => true;

    internal int ImmediateClaims => _database.ImmediateClaims;

    internal int DirectEvents => _database.DirectEvents;

    internal override async Task StartAsync(SimulatedProcess replica)
    {
        replica.Services = Registered.GetOrAdd(replica.Release, Register).BuildServiceProvider();
        replica.Services.GetRequiredService<ReplicaAccessor>().Value = (replica, _database);
        _database.Replicas.Add(replica);
        foreach (IHostedService service in HostedIn(replica))
            await service.StartAsync(CancellationToken.None);
    }

    internal override async Task StopAsync(SimulatedProcess replica, CancellationToken cancellationToken)
    {
        foreach (IHostedLifecycleService service in HostedIn(replica).Reverse().OfType<IHostedLifecycleService>())
            await service.StoppingAsync(cancellationToken);
        foreach (IHostedService service in HostedIn(replica).Reverse())
            await service.StopAsync(cancellationToken);
    }

    internal override void FailOver() => world.Choose(_database.SchedulerLease, _database.RelayLease).Revoke();

    internal override async ValueTask AdvanceAsync()
    {
        while (ThreadPool.PendingWorkItemCount > 0)
            await Task.Yield();
        world.Time.Advance(world.Time.Now + TimeSpan.FromMinutes(1))?.Invoke();
    }

    internal override Task<Effect[]> ReadEffectsAsync() => Task.FromResult<Effect[]>([.. _database.Effects]);

    // Dispose the meters, which are the only references that keep the processes from being garbage collected.
    public override async ValueTask DisposeAsync()
    {
        while (ThreadPool.PendingWorkItemCount > 0)
            await Task.Yield();
        foreach (SimulatedProcess replica in _database.Replicas)
        {
            replica.Services.GetRequiredService<StalledWorkMonitor>().Dispose();
            replica.Services.GetRequiredService<QueueMetrics>().Dispose();
        }
    }

    private static IEnumerable<IHostedService> HostedIn(SimulatedProcess replica) => replica.Services.GetServices<IHostedService>();

    private static IServiceCollection Register(Release release)
    {
        IServiceCollection services = new ServiceCollection()
            .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>))
            .AddSingleton(new OneCallServiceRegistration("UseDatabase"))
            .AddSingleton<ReplicaAccessor>()
            .AddSingleton(static provider => provider.GetRequiredService<ReplicaAccessor>().Value.Replica)
            .AddSingleton(static provider => provider.GetRequiredService<ReplicaAccessor>().Value.Database)
            .AddSingleton<TimeProvider>(static provider => provider.GetRequiredService<SimulatedProcess>().Clock)
            .AddSingleton<IOutboxOperations>(static provider => provider.GetRequiredService<SimulatedDatabase>().Outbox)
            .AddSingleton<IRunStore, SimulatedJobStore>()
            .AddSingleton<IOutboxStore, SimulatedOutboxStore>()
            .AddSingleton<ITransactionRunner, SimulatedTransactions>()
            .AddSingleton<IEffects, SimulatedTransactions>()
            .AddOutbox()
            .AddInProcessMessageBus()
            .AddHostedService<MemoryRelay>()
            .AddWorkshop(release);
        services.Remove(services.Single(service => service.ImplementationType == typeof(StartupCheckRunner)));
        using ServiceProvider first = services.BuildServiceProvider();
        return services
            .AddSingleton(Options.Create(first.GetRequiredService<IOptions<MessageSerializerOptions>>().Value))
            .AddSingleton(Options.Create(first.GetRequiredService<IOptions<OutboxRelayOptions>>().Value))
            .AddSingleton(Options.Create(first.GetRequiredService<IOptions<JobOptions>>().Value))
            .AddSingleton(first.GetRequiredService<MessageSerializer>());
    }

    private sealed class ReplicaAccessor
    {
        internal (SimulatedProcess Replica, SimulatedDatabase Database) Value { get; set; }
    }
}
