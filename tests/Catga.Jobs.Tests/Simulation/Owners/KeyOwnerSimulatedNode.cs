using Catga.Background;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Engines;
using Catga.Cluster.Forwarding.Sending;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Leadership;
using Catga.Execution;
using Catga.Jobs.Queues;
using Catga.Jobs.Tests.Simulation.Clusters;
using Catga.Messaging;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>A process of an <see cref="KeyOwnerScenario"/>. It learns of leaders and failed members with a delay.</summary>
internal sealed class KeyOwnerSimulatedNode : SimulatedClusterNode
{
    private const double LongestDelayInSeconds = 1;

    // Registering the services and preparing the JSON would take most of the time of a seed.
    private static readonly IServiceCollection Shared = Register();

    private readonly KeyOwnerScenario _scenario;
    private EngineStatus _status;
    private Action? _changed;

    internal KeyOwnerSimulatedNode(KeyOwnerScenario scenario, string name)
        : base(scenario, name)
    {
        _scenario = scenario;
        _status = new() { NodeId = Name, Endpoint = Endpoint, Role = ClusterRole.Follower, Term = 0, Members = [] };
        Services = new ServiceCollection().Add(Shared)
            .AddSingleton(scenario)
            .AddSingleton(scenario.Ledger)
            .AddSingleton(this)
            .AddSingleton<TimeProvider>(Clock)
            .AddScoped(_ => scenario.LoadsState ? new StatefulFeed(scenario, this) : new Feed(scenario, this))
            .AddSingleton<IKeyFences>(new SimulatedFenceStore(scenario, this))
            .BuildServiceProvider();
    }

    public override EngineStatus Status => _status;

    internal string Endpoint => $"http://{Name}";

    internal ServiceProvider Services { get; }

    private QueueHost Queues => field ??= ActivatorUtilities.CreateInstance<QueueHost>(Services);

    public override IDisposable OnChanged(Action changed)
    {
        _changed += changed;
        return default(CancellationTokenRegistration);
    }

    internal void Start()
    {
        World.Note($"{Name} starts");
        _ = Services.GetRequiredService<KeyedTaskHost>().StartedAsync(CancellationToken.None);
        _ = Queues.StartAsync(CancellationToken.None);
        _ = WatchAsync();
    }

    /// <summary>Disposes the meters, which would keep the process from being garbage collected.</summary>
    internal void RemoveMeters()
    {
        Services.GetRequiredService<KeyedTaskHost>().Dispose();
        Services.GetRequiredService<StalledWorkMonitor>().Dispose();
        Services.GetRequiredService<QueueMetrics>().Dispose();
    }

    internal override void BeginLeadership(long term)
    {
        base.BeginLeadership(term);
        Look();
    }

    internal override void EndLeadership()
    {
        _status = _status with { Role = ClusterRole.Follower, LeaderNodeId = null, LeaderEndpoint = null };
        base.EndLeadership();
    }

    protected override Task HandOverAsync() => Task.WhenAll(
        Services.GetServices<IShutdownHandOverParticipant>().Select(each => each.HandOverAsync(CancellationToken.None))
            .Append(Queues.StoppingAsync(CancellationToken.None)));

    private static IServiceCollection Register()
    {
        IServiceCollection services = new ServiceCollection()
            .AddSingleton<IHostEnvironment>(new HostingEnvironment { EnvironmentName = Environments.Development })
            .AddSingleton<IClusterEngine>(static provider => provider.GetRequiredService<KeyOwnerSimulatedNode>())
            .AddSingleton<ICommandTransport, KeyOwnerSimulatedNetwork>()
            .AddSingleton<ITransactionRunner, KeyOwnerSimulatedTransactions>()
            .AddSingleton<IRecordsReplies, KeyOwnerSimulatedTransactions>()
            .AddSingleton<IReadsStoredReplies, KeyOwnerSimulatedTransactions>()
            .AddSingleton<IRunStore, KeyOwnerSimulatedJobStore>()
            .AllowHeadersToChange(OwnershipInvariantChecker.Header)
            .AddCatgaCluster()
            .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>))
            .AddSingleton(Options.Create(new RaftClusterConfiguration()))
            .AddSingletonTasks<Feed>(Feed.Keys)
            .AddKeyClaims<Connection>()
            .AddOwnerCommands()
            .AddJobs(options => options.StopTimeout = TimeSpan.FromSeconds(1));
        using ServiceProvider first = services.BuildServiceProvider();
        return services
            .AddSingleton(Options.Create(first.GetRequiredService<IOptions<MessageSerializerOptions>>().Value))
            .AddSingleton(Options.Create(first.GetRequiredService<IOptions<JobOptions>>().Value));
    }

    private async Task WatchAsync()
    {
        while (true)
        {
            Look();
            await Clock.PassAsync(World.UpTo(LongestDelayInSeconds), CancellationToken.None);
        }
    }

    private void Look()
    {
        KeyOwnerSimulatedNode? leader = _scenario.Leader is { } elected && IsConnectedTo(elected) ? elected : null;
        _status = _status with
        {
            Role = leader == this ? ClusterRole.Leader : ClusterRole.Follower,
            Term = leader?.Leadership?.Term ?? _status.Term,
            LeaderNodeId = leader?.Name,
            LeaderEndpoint = leader?.Endpoint,
            Members =
            [
                .. _scenario.Members.Select(
                    node => new ClusterMember(node.Name, node.Endpoint, MemberRole.Voter, node.IsAwake && IsConnectedTo(node))),
            ],
        };
        _changed?.Invoke();
    }
}
