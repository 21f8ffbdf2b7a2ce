using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.DotNext;
using Catga.Engines.Tests.Harness;
using Catga.Engines.Tests.Shops;
using Catga.EntityFrameworkCore;
using Catga.Messaging;
using Catga.Outbox;
using Catga.Store;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Engines.Tests.Features;

/// <summary>Runs the programs of the Catga Cluster Guide as it prints them, with its settings, on three nodes.</summary>
/// <remarks>On a busy machine, the leader can change at any time, so each check waits for a moment in which it does not.</remarks>
[Trait("Kind", "Elections")]
public abstract class UserGuideProgramTests : IAsyncDisposable
{
    private readonly ManuallyStartedTestCluster _cluster = new();
    private readonly ConcurrentQueue<string> _output = new();
    private WebApplication[] _nodes = [];

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task The_quick_start_elects_a_leader_reports_its_health_and_fails_over()
    {
        await StartAsync(services => services.AddSingleton<MyService>(), node => node.Services.GetRequiredService<MyService>());
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });

        WebApplication first = await CheckAsync(async (leader, follower) =>
            leader.Services.GetRequiredService<MyService>().CheckLeadership() == "This node is the leader"
            && follower.Services.GetRequiredService<MyService>().CheckLeadership() == $"Leader is at: {leader.Urls.Single()}"
            && await DescribeAsync(leader) == $"Healthy: This node is the leader, true, {leader.Urls.Single()}"
            && await DescribeAsync(follower) == $"Healthy: Cluster has a leader, false, {leader.Urls.Single()}");
        _output.Clear();
        await StopAsync(first);
        await Poll.UntilAsync(() => _output.Contains("This node lost leadership") && _output.Contains("This node became leader"));
        await StopAsync(_nodes[0]);

        await Poll.UntilAsync("the last node has no leader", async () =>
            await DescribeAsync(_nodes[0]) is var health && health.StartsWith("Unhealthy: No leader elected in cluster", StringComparison.Ordinal)
            && health.EndsWith(", false, none", StringComparison.Ordinal));

        async Task<string> DescribeAsync(WebApplication node)
        {
            using HttpResponseMessage response = await http.GetAsync(new Uri($"{node.Urls.Single()}/health"), TestToken);
            JsonNode health = JsonNode.Parse(await response.Content.ReadAsStringAsync(TestToken))!["results"]!["cluster"]!;
            return $"{health["status"]}: {health["description"]}, {health["data"]!["IsLeader"]}, {health["data"]!["LeaderEndpoint"]}";
        }
    }

    [Fact]
    public async Task A_follower_rejects_a_leader_only_command()
    {
        await StartAsync(services => AddHandler(services).AddLeaderOnlyBehavior<CreateOrderCommand, OrderResult>());

        await CheckAsync(async (leader, follower) => (await OrderAsync(leader)).IsSuccess
            && (await OrderAsync(follower)).Error?.Message == $"This node is not the leader. Leader: {leader.Urls.Single()}");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_follower_forwards_a_command(bool hasCustomForwarder)
    {
        await StartAsync(services =>
        {
            AddHandler(services).AddForwardToLeaderBehavior<CreateOrderCommand, OrderResult>();
            if (hasCustomForwarder)
                services.AddSingleton(this).AddSingleton<IClusterForwarder, CustomForwarder>();
        });

        await CheckAsync(async (leader, follower) =>
            await OrderAsync(follower) is { IsSuccess: true } result && result.Value.Node == CoordinatorOf(leader).NodeId);

        Assert.Equal(hasCustomForwarder, _output.Contains(nameof(CustomForwarder)));
    }

    [Fact]
    public async Task The_outbox_processor_runs_on_the_leader_and_moves_to_the_next_one()
    {
        Action<IServiceCollection> addStore = await PrepareStoreAsync();
        await StartAsync(services =>
        {
            addStore(services);
            services.AddRequestHandler<Announce, Unit, AnnounceHandler>().AddForwardToLeaderBehavior<Announce, Unit>()
                .AddPipelineBehavior<Announce, Unit, TransactionalBehavior<Announce, Unit>>(BehaviorOrder.Transaction)
                .AddPipelineBehavior<Announce, Unit, OutboxBehavior<Announce, Unit>>(BehaviorOrder.Outbox)
                .AddNotificationHandler<Announced, AnnouncedHandler>();
            services.AddInProcessMessageBus().AddSingletonTask<OutboxProcessor>();
        });

        foreach (string text in (string[])["before a failover", "after a failover"])
        {
            WebApplication leader = await CheckAsync(async (_, follower) => (await SendAsync(follower, new Announce(text))).IsSuccess);
            await Poll.UntilAsync(() => _output.Contains(text), () => string.Join('\n', _cluster.Log.Lines));
            await StopAsync(leader);
        }

        await _cluster.WaitForLogAsync("OutboxProcessor started on leader");
    }

    [Fact]
    public async Task The_leader_runs_a_critical_operation()
    {
        await StartAsync(services => services.AddSingleton<CriticalService>());

        await CheckAsync((leader, _) => leader.Services.GetRequiredService<CriticalService>().ExecuteCriticalOperationAsync());
    }

    /// <summary>The engine that the program gets, because this project references the package for DotNext.</summary>
    protected abstract string Engine { get; }

    protected abstract void AddEngine(IServiceCollection services);

    protected abstract Task<Action<IServiceCollection>> PrepareStoreAsync();

    private static IClusterCoordinator CoordinatorOf(WebApplication node) => ManuallyStartedTestCluster.CoordinatorOf(node);

    private static IServiceCollection AddHandler(IServiceCollection services) =>
        services.AddRequestHandler<CreateOrderCommand, OrderResult, CreateOrderHandler>();

    private static Task<CatgaResult<OrderResult>> OrderAsync(WebApplication node) => SendAsync(node, new CreateOrderCommand("tea"));

    private static async Task<CatgaResult<T>> SendAsync<T>(WebApplication node, IRequest<T> request)
    {
        await using AsyncServiceScope scope = node.Services.CreateAsyncScope();
        return await scope.ServiceProvider.GetRequiredService<IMediator>().SendAsync(request, TestToken);
    }

    private async Task StartAsync(Action<IServiceCollection> register, Action<WebApplication>? started = null)
    {
        string[] endpoints = _cluster.Endpoints[..3];
        _nodes = await Task.WhenAll(endpoints.Select((own, number) => _cluster.StartAsync(number, members: 0, builder =>
        {
            // The guide lists only the other nodes, and has neither a secret nor a setting for locks.
            foreach ((int index, string member) in endpoints.Except([own]).Index())
                builder.Configuration[$"Cluster:Members:{index}"] = member;
            builder.Configuration["Cluster:ElectionTimeout"] = "00:00:00.150";
            builder.Configuration["Cluster:HeartbeatInterval"] = "00:00:00.050";
            builder.Configuration["Cluster:Secret"] = builder.Configuration["Cluster:Locks:TimeToLive"] = null;

            RaftClusterConfiguration clusterConfig = RaftClusterConfiguration.FromConfiguration(builder.Configuration);
            builder.Services.UseInMemoryConfigurationStorage().JoinCluster(clusterConfig.LocalNodeEndpoint, clusterConfig.Members);
            builder.Services.AddCatgaCluster();
            builder.Services.AddHealthChecks().AddClusterHealthCheck();

            // The shop's services are for the other handlers of this project.
            AddEngine(builder.Services.AddCatga().AddSingleton<IOrderRepository, OrdersInMemory>().AddSingleton<Stocktaking>());
            register(builder.Services.AddSingleton(_output));
        })));
        Assert.All(_nodes, node => Assert.Equal(Engine, node.Services.GetRequiredService<Catga.Cluster.Engines.IClusterEngine>().GetType().Name));
        Array.ForEach(_nodes, node => started?.Invoke(node));
    }

    private Task StopAsync(WebApplication node)
    {
        _nodes = [.. _nodes.Except([node])];
        return _cluster.StopAsync(node);
    }

    private Task<WebApplication> CheckAsync(Func<WebApplication, WebApplication, Task<bool>> check) => Poll.UntilAsync(
        "the leader and a follower behave as the guide says",
        async () => Array.Find(_nodes, node => CoordinatorOf(node).IsLeader) is { } leader
            && await check(leader, _nodes.First(node => node != leader)) ? leader : null);

    public sealed class OnEmbeddedRaft : UserGuideProgramTests
    {
        protected override string Engine => "EmbeddedRaft";

        protected override void AddEngine(IServiceCollection services) => services.AddReplicatedStore();

        protected override Task<Action<IServiceCollection>> PrepareStoreAsync() =>
            Task.FromResult<Action<IServiceCollection>>(services => services.AddReplicatedStore());
    }

    public sealed class OnDotNext(EngineServersFixture servers) : UserGuideProgramTests
    {
        protected override string Engine => nameof(DotNextEngine);

        protected override void AddEngine(IServiceCollection services)
        {
        }

        protected override async Task<Action<IServiceCollection>> PrepareStoreAsync()
        {
            string connection = await servers.CreateDatabaseAsync($"guide{Guid.NewGuid():N}");
            return services => services.AddDbContext<ShopContext>(options => options.UseNpgsql(connection)).AddCatgaEntityFramework<ShopContext>();
        }
    }

    internal sealed record CreateOrderCommand(string Item) : IRequest<OrderResult>;

    internal sealed record OrderResult(string Node);

    internal sealed record Announce(string Text) : ICommand;

    internal sealed record Announced(string Text) : INotification;

    [NotRegistered]
    internal sealed class CreateOrderHandler(IClusterCoordinator coordinator) : IRequestHandler<CreateOrderCommand, OrderResult>
    {
        public ValueTask<CatgaResult<OrderResult>> HandleAsync(CreateOrderCommand request, CancellationToken cancellationToken) =>
            new(new OrderResult(coordinator.NodeId));
    }

    [NotRegistered]
    internal sealed class AnnounceHandler(IOutbox outbox) : IRequestHandler<Announce, Unit>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(Announce request, CancellationToken cancellationToken)
        {
            outbox.Enqueue(new Announced(request.Text));
            return new(Unit.Value);
        }
    }

    [NotRegistered]
    internal sealed class AnnouncedHandler(ConcurrentQueue<string> output) : INotificationHandler<Announced>
    {
        public ValueTask HandleAsync(Announced notification, CancellationToken cancellationToken)
        {
            output.Enqueue(notification.Text);
            return default;
        }
    }

    /// <summary>Has the guide's only method. A direct call takes the place of gRPC, which <c>GrpcExampleTests</c> runs.</summary>
    private sealed class CustomForwarder(UserGuideProgramTests test) : IClusterForwarder
    {
        public Task<CatgaResult<TResponse>> ForwardAsync<TRequest, TResponse>(
            TRequest request, string leaderEndpoint, CancellationToken cancellationToken = default)
            where TRequest : IRequest<TResponse>
        {
            test._output.Enqueue(nameof(CustomForwarder));
            return SendAsync(test._nodes.Single(node => node.Urls.Contains(leaderEndpoint)), request);
        }
    }

    private sealed class MyService
    {
        private readonly IClusterCoordinator _coordinator;

        public MyService(IClusterCoordinator coordinator, ConcurrentQueue<string> output)
        {
            _coordinator = coordinator;
            coordinator.LeadershipChanged += isLeader => output.Enqueue(isLeader ? "This node became leader" : "This node lost leadership");
        }

        public string CheckLeadership() => _coordinator.IsLeader ? "This node is the leader" : $"Leader is at: {_coordinator.LeaderEndpoint}";
    }

    private sealed class CriticalService(IClusterCoordinator coordinator)
    {
        public async Task<bool> ExecuteCriticalOperationAsync()
        {
            await using DistributedLock? lockHandle = await DistributedLock.TryAcquireAsync(
                coordinator, resource: "critical-operation", timeout: TimeSpan.FromSeconds(5));
            return lockHandle is { IsValid: true };
        }
    }

#pragma warning disable CA1848 // The guide logs without generated methods. A timer takes the place of its delays.
    private sealed class OutboxProcessor(IClusterCoordinator coordinator, IOutboxStore store, IMessageBus bus, ILogger<OutboxProcessor> logger)
        : SingletonTaskRunner(coordinator, logger, checkInterval: TimeSpan.FromSeconds(1))
    {
        protected override string TaskName => "OutboxProcessor";

        protected override async Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken)
        {
            _logger.LogInformation("OutboxProcessor started on leader");
            using PeriodicTimer pace = new(TimeSpan.FromSeconds(1));
            while (!cancellationToken.IsCancellationRequested)
            {
                try
                {
                    foreach (OutboxMessage message in await store.GetPendingAsync(100, cancellationToken))
                    {
                        await bus.PublishAsync(message, cancellationToken);
                        await store.MarkProcessedAsync(message.Id, cancellationToken);
                    }

                    await pace.WaitForNextTickAsync(cancellationToken);
                }
                catch (OperationCanceledException)
                {
                    break;
                }
                catch (Exception failure)
                {
                    _logger.LogError(failure, "Error processing outbox");
                    await pace.WaitForNextTickAsync(cancellationToken);
                }
            }

            _logger.LogInformation("OutboxProcessor stopped");
        }
    }
#pragma warning restore CA1848
}
