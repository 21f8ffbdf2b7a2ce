using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.EntityFrameworkCore;
using Catga.Messaging;
using Catga.Service.Tests.Shop;
using Catga.Store;
using Catga.Telemetry;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using PollingRelay = RelayNode.PollingRelay;

namespace Catga.Service.Tests.Clusters;

public sealed class CustomOutboxProcessorTests(TestDatabaseFixture databases)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("database", false)]
    [InlineData("database", true)]
    [InlineData("store", false)]
    [InlineData("store", true)]
    [InlineData("memory", false)]
    [InlineData("store without a relay", false)]
    public async Task A_custom_processor_replaces_the_built_in_relay(string store, bool isRegisteredFirst)
    {
        await using TestService service = await StartAsync(services => _ = isRegisteredFirst
            ? AddStore(services.AddOutboxProcessor<PollingRelay>(), store)
            : AddStore(services, store).AddOutboxProcessor<PollingRelay>());

        Guid order = await AnnounceAsync(service);

        await service.WaitForAsync($"placed {order}");
        await Poll.UntilAsync("an empty outbox", async () =>
            (await service.Services.Get<IOutboxOperations>().GetStatusAsync(TestToken)).Pending == 0);
        Assert.DoesNotContain(
            service.Services.GetServices<IHostedService>(),
            hosted => hosted.GetType().Name is "LeasedRelay" or "OutboxProcessor" or "OutboxRelayService");
        Assert.DoesNotMatch("CATGA(7202|7211|7212)", service.Log);
    }

    [Theory]
    [InlineData("database")]
    [InlineData("store")]
    [InlineData("memory")]
    public async Task The_processor_of_the_guide_beside_the_built_in_relay_publishes_nothing_twice(string store)
    {
        await using TestService service = await StartAsync(services => AddStore(services, store).AddSingletonTask<PollingRelay>());
        List<string> expected = [];

        for (int number = 0; number < 150; number++)
            expected.Add($"placed {await AnnounceAsync(service)}");
        await Poll.UntilAsync("an empty outbox", async () =>
            (await service.Services.Get<IOutboxOperations>().GetStatusAsync(TestToken)).Pending == 0);

        Assert.Equal(expected.Order(StringComparer.Ordinal), service.CallLog.Order(StringComparer.Ordinal), StringComparer.Ordinal);
        Assert.DoesNotContain("CATGA7211", service.Log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("database", false)]
    [InlineData("database", true)]
    [InlineData("store", false)]
    [InlineData("store", true)]
    [InlineData("memory", false)]
    [InlineData("memory", true)]
    public async Task A_task_beside_the_built_in_relay_sees_pending_messages_but_cannot_publish_them(string store, bool publishes)
    {
        HeldBus bus = new();
        await using TestService service = await StartAsync(services =>
            AddStore(services, store).AddSingleton<IMessageBus>(bus).AddSingletonTask<ScriptedTask>());
        IOutboxStore outbox = service.Services.Get<IOutboxStore>();

        // The relay is busy with the first message, so the second one stays pending.
        await outbox.AppendAsync([Held("first")], TestToken);
        await Poll.UntilAsync(() => bus.Published.Contains("first"));
        await outbox.AppendAsync([Held("second")], TestToken);
        TaskCompletionSource<int> secondFetch = new();
        service.Services.GetServices<IHostedService>().OfType<ScriptedTask>().Single().Script.SetResult(async own =>
        {
            IReadOnlyList<OutboxMessage> pending = await outbox.GetPendingAsync(max: 10, TestToken);
            await own.PublishAsync(new() { Id = Guid.NewGuid(), Name = pending.Count > 0 ? "alert" : "nothing", Payload = "{}"u8.ToArray() }, TestToken);
            foreach (OutboxMessage message in pending.Where(_ => publishes))
            {
                await own.PublishAsync(message, TestToken);
                await outbox.MarkProcessedAsync(message.Id, TestToken);
            }

            secondFetch.SetResult((await outbox.GetPendingAsync(max: 10, TestToken)).Count);
        });

        Assert.Equal(publishes, await secondFetch.Task.WaitAsync(Deadline.Token) == 0);
        bus.Release.SetResult();
        await Poll.UntilAsync(() => bus.Published.Contains("second"));
        Assert.Equal(["first", "alert", "second"], bus.Published);

        static EnqueuedMessage Held(string name) => new(new() { Id = Guid.NewGuid(), Name = name, Payload = "{}"u8.ToArray(), Key = "k" }, TimeSpan.Zero);
    }

    [Theory]
    [InlineData("database")]
    [InlineData("store")]
    [InlineData("memory")]
    public async Task Fetching_and_marking_beside_the_built_in_relay_warns_once_and_never_throws(string store)
    {
        await using TestService service = await StartAsync(services => AddStore(services, store), "Catga:WarningsAsErrors=CATGA7211");
        await service.Services.Get<IOutboxStore>().MarkProcessedAsync(Guid.NewGuid(), TestToken);
        Assert.DoesNotContain("CATGA7211: ", service.Log, StringComparison.Ordinal);

        await service.Services.Get<IOutboxStore>().GetPendingAsync(max: 1, TestToken);
        await service.Services.Get<IOutboxStore>().MarkProcessedAsync(Guid.NewGuid(), TestToken);
        await service.Services.Get<IOutboxStore>().MarkProcessedAsync(Guid.NewGuid(), TestToken);

        Assert.Single(service.Warnings.Split('\n'), line => line.Contains("CATGA7211: ", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("database")]
    [InlineData("store")]
    public async Task Reading_messages_or_stopping_one_as_an_operator_causes_no_warning(string store)
    {
        await using TestService service = await StartAsync(services => AddStore(services, store));
        IOutboxStore outbox = service.Services.Get<IOutboxStore>();
        MessageEnvelope delayed = new() { Id = Guid.NewGuid(), Name = "later", Payload = "{}"u8.ToArray() };
        (await outbox.AppendAsync([new(delayed, TimeSpan.FromDays(1))], TestToken)).GetValueOrThrow();

        await outbox.GetPendingAsync(max: 10, TestToken);
        (await ((IListedOutbox)outbox).List.StopAsync(delayed.Id, TestToken)).GetValueOrThrow();

        Assert.DoesNotMatch("CATGA721[12]", service.Log);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_processor_that_is_an_ordinary_task_of_the_leader_and_the_only_relay_causes_no_warning(bool isHostedService)
    {
        await using TestService service = await StartAsync(services =>
        {
            AddStore(services, "store without a relay").AddInProcessMessageBus();
            _ = isHostedService ? services.AddHostedServiceOnLeader<PollingRelay>() : services.AddSingletonTask<PollingRelay>();
        });

        Guid order = await AnnounceAsync(service);

        await service.WaitForAsync($"placed {order}");
        Assert.DoesNotMatch("CATGA(7202|7211)", service.Log);
    }

    [Fact]
    public async Task A_process_without_a_relay_or_a_task_gets_advice_at_startup()
    {
        await using TestService service = await StartAsync(services => AddStore(services, "store without a relay"));

        Assert.Matches("CATGA7202.*AddOutboxProcessor<TTask>", service.Warnings);
    }

    [Fact]
    public async Task Messages_that_no_task_publishes_are_reported()
    {
        await using TestService service = await StartAsync(services => AddStore(services, "store without a relay").AddSingletonTask<IdleRelay>());

        await AnnounceAsync(service);

        await Poll.UntilAsync(() => service.Warnings.Contains("nothing is sending them", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("database", true)]
    [InlineData("store", false)]
    public async Task A_second_built_in_relay_is_reported_unless_it_is_the_same_one(string store, bool warns)
    {
        await using TestService service = await StartAsync(services => AddStore(services, store).AddOutboxProcessor());

        Assert.Equal(warns, service.Warnings.Contains("CATGA7212", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("database")]
    [InlineData("store")]
    public async Task A_message_that_a_custom_processor_publishes_twice_takes_effect_once(string store)
    {
        await using TestService service = await StartAsync(services => AddStore(
            services.AddNotificationHandler<OrderPlaced, FollowUpHandler>(), store).AddOutboxProcessor<IdleRelay>());
        IOutboxStore outbox = service.Services.Get<IOutboxStore>();
        await AnnounceAsync(service);

        for (int attempt = 0; attempt < 2; attempt++)
            await service.Services.Get<IMessageBus>().PublishAsync((await outbox.GetPendingAsync(max: 1, TestToken))[0], TestToken);

        Assert.Equal(2, (await outbox.GetPendingAsync(max: 10, TestToken)).Count);
    }

    [Fact]
    public async Task The_messages_of_a_custom_processor_count_as_published()
    {
        await using TestService service = await StartAsync(services => AddStore(services, "memory").AddOutboxProcessor<IdleRelay>());
        AsyncLocal<List<long>?> own = new() { Value = [] };
        using MeterListener listener = new();
        listener.SetMeasurementEventCallback<long>((_, count, _, _) => own.Value?.Add(count));
        listener.EnableMeasurementEvents(CatgaInstruments.OutboxPublished);

        await service.Services.Get<IOutboxStore>().MarkProcessedAsync(Guid.NewGuid(), TestToken);

        Assert.Equal([1], own.Value);
    }

    private static async Task<Guid> AnnounceAsync(TestService service)
    {
        Announce command = new(Guid.NewGuid());
        (await service.SendAsync(command)).GetValueOrThrow();
        return command.OrderId;
    }

    private async Task<TestService> StartAsync(Action<IServiceCollection> register, params string[] settings)
    {
        string folder = Directory.CreateDirectory(Path.Combine(databases.Folder, $"{Guid.NewGuid():N}")).FullName;
        TestService service = new([$"contentRoot={folder}", "Cluster:Forwarding:Timeout=00:01:30", .. settings])
        {
            Register = services => register(services
                .AddRequestHandler<Announce, Unit, AnnounceHandler>()
                .AddPipelineBehavior<Announce, Unit, OutboxBehavior<Announce, Unit>>(BehaviorOrder.Outbox)
                .AddNotificationHandler<OrderPlaced, CallLogHandler>()),
        };
        await service.StartAsync();
        await service.Services.Get<IClusterCoordinator>().WaitForLeadershipAsync(Deadline.Token);
        return service;
    }

    private IServiceCollection AddStore(IServiceCollection services, string store) => store switch
    {
        "database" => services.AddDbContext<RelayContext>(databases.Create(isPostgres: true))
            .AddScoped<ShopContext>(static scope => scope.Get<RelayContext>())
            .WithDatabase<RelayContext>(static options => options.RelayLease = TimeSpan.FromMinutes(5)).UseLeader(),
        "store" => services.WithReplicatedStore(),
        "memory" => services.AddCatgaCluster().AddInMemoryOutbox(),
        _ => services.AddCatgaCluster().AddReplicatedStore(),
    };

    private sealed record Announce(Guid OrderId) : ICommand;

    private sealed class AnnounceHandler(IOutbox outbox) : IRequestHandler<Announce>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(Announce request, CancellationToken cancellationToken)
        {
            outbox.Enqueue(new OrderPlaced(request.OrderId));
            return new(CatgaResult.Success());
        }
    }

    /// <summary>Enqueues a message, which is an effect that commits with the handler in every store.</summary>
    private sealed class FollowUpHandler(IOutbox outbox) : INotificationHandler<OrderPlaced>
    {
        public ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken)
        {
            outbox.Enqueue(notification);
            return default;
        }
    }

    private sealed class HeldBus : IMessageBus
    {
        internal ConcurrentQueue<string> Published { get; } = new();

        internal TaskCompletionSource Release { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async ValueTask PublishAsync(MessageEnvelope envelope, CancellationToken cancellationToken = default)
        {
            Published.Enqueue(envelope.Name);
            if (envelope.Key is not null)
                await Release.Task.WaitAsync(cancellationToken);
        }
    }

    private sealed class ScriptedTask(IClusterCoordinator cluster, IMessageBus bus) : SingletonTaskRunner(cluster, NullLogger.Instance)
    {
        internal TaskCompletionSource<Func<IMessageBus, Task>> Script { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override string TaskName => nameof(ScriptedTask);

        protected override async Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken) =>
            await (await Script.Task.WaitAsync(cancellationToken))(bus);
    }

    /// <summary>Leaves the messages to the test.</summary>
    private sealed class IdleRelay(IClusterCoordinator cluster) : SingletonTaskRunner(cluster, NullLogger.Instance)
    {
        protected override string TaskName => nameof(IdleRelay);

        protected override Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken) =>
            new TaskCompletionSource().Task.WaitAsync(cancellationToken);
    }

    private sealed class RelayContext(DbContextOptions<RelayContext> options) : ShopContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
    }
}
