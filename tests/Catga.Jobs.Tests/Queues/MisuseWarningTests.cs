using Catga.Cluster.DependencyInjection;
using Catga.Jobs.Tests.Harness;
using Catga.TestKit.Databases;
using Microsoft.Extensions.Hosting;
using WorkNode;

namespace Catga.Jobs.Tests.Queues;

/// <summary>Tests the warnings for work that is dropped or reordered, and their remedies.</summary>
public sealed class MisuseWarningTests(DatabaseServersFixture servers)
{
    private static CancellationToken TestToken => TwoReplicaTestApplication.TestToken;

    [Theory]
    [InlineData(StoreKind.Sqlite)]
    [InlineData(StoreKind.Replicated)]
    public async Task A_command_can_postpone_itself_only_with_a_new_id(StoreKind store)
    {
        await using TwoReplicaTestApplication site = await StartAsync(store, static services => services.AddRequestHandler<Settle, Unit, SettleHandler>());

        (await EnqueueManyContractTests.SendAsync(site, new Settle(Guid.NewGuid(), "new id"))).GetValueOrThrow();
        await site.RunUntilIdleAsync();
        Assert.Equal(["ready"], await site.ReadEffectsAsync());
        foreach (string way in (string[])["delay", "timer"])
        {
            Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(async () =>
                await site.Replicas[0].CreateScope().ServiceProvider.GetRequiredService<ISender>().SendAsync(new Settle(Guid.NewGuid(), way), TestToken));
            Assert.StartsWith("CATGA7611", refusal.Message, StringComparison.Ordinal);
        }

        Assert.Single(await site.FindAsync(new RunSearch()));
    }

    [Theory]
    [InlineData(StoreKind.Sqlite)]
    [InlineData(StoreKind.Replicated)]
    public async Task The_id_of_a_failed_run_is_refused_until_the_run_is_discarded(StoreKind store)
    {
        await using TwoReplicaTestApplication site = await StartAsync(store, static services => services.AddNotificationHandler<RunFailed<Book>, Listener>());
        site.Act = static call => Task.FromResult(call.Error = CatgaError.Permanent("The card was declined."));
        Guid id = await site.EnqueueAsync(new Book("charge"), Guid.NewGuid());
        await site.RunUntilIdleAsync();
        site.Act = static _ => Task.CompletedTask;

        CatgaResult<Guid> again = await site.Jobs.EnqueueAsync(new Book("charge"), id, TestToken);

        Assert.Equal(RunErrorCodes.IdOfFailedRun, again.Error?.Code);
        Assert.Equal(JobRunState.Failed, (await site.FindAsync(id)).State);
        (await site.Jobs.DiscardRunAsync(id, TestToken)).GetValueOrThrow();
        await site.EnqueueAsync(new Book("charge"), id);
        await site.RunUntilIdleAsync();
        Assert.Equal(["charge"], await site.ReadEffectsAsync());
    }

    [Theory]
    [InlineData(StoreKind.Sqlite)]
    [InlineData(StoreKind.Replicated)]
    public async Task The_id_of_a_failed_run_keeps_no_other_command_out(StoreKind store)
    {
        await using TwoReplicaTestApplication site = await StartAsync(store);
        site.Act = static call => Task.FromResult(call.Error = CatgaError.Permanent("The card was declined."));
        Guid id = await site.EnqueueAsync(new Book("charge"), Guid.NewGuid());
        await site.RunUntilIdleAsync();
        site.Act = static _ => Task.CompletedTask;

        CatgaResult<Guid> again = await site.Jobs.EnqueueAsync(new Book("charge"), id, TestToken);
        (await site.Jobs.EnqueueManyAsync([new Book("charge"), new Book("other")], [id, Guid.NewGuid()], TestToken)).GetValueOrThrow();

        Assert.Equal(RunErrorCodes.IdOfFailedRun, again.Error?.Code);
        Assert.Equal(CatgaErrorCodes.Conflict, (await site.Jobs.EnqueueAsync(new Book("refund"), id, TestToken)).Error?.Code);
        await site.RunUntilIdleAsync();
        Assert.Equal(["other"], await site.ReadEffectsAsync());
    }

    [Theory]
    [InlineData(StoreKind.Sqlite, 0)]
    [InlineData(StoreKind.Replicated, 0)]
    [InlineData(StoreKind.Replicated, 1)]
    public async Task A_result_is_refused_only_if_it_is_read_as_a_class_that_it_cannot_fill(StoreKind store, int replica)
    {
        await using TwoReplicaTestApplication site = await StartAsync(store);
        IJobScheduler jobs = site.Replicas[replica].GetRequiredService<IJobScheduler>();
        Guid id = (await jobs.EnqueueAsync(new Quote("tea", 0), null, TestToken)).GetValueOrThrow();
        await site.RunUntilIdleAsync();
        (await site.Jobs.GetResultAsync<Offer>(id, TestToken)).GetValueOrThrow();
        (await jobs.GetResultAsync<Dictionary<string, string>>(id, TestToken)).GetValueOrThrow();
        Assert.Equal("tea", (await jobs.GetResultAsync<Book>(id, TestToken)).GetValueOrThrow().Text);

        Assert.Equal(Cluster.ClusterErrorCodes.UnreadableReply, (await jobs.GetResultAsync<Ship>(id, TestToken)).Error?.Code);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_behavior_that_is_only_registered_under_its_interface_fails_startup(bool isOpen)
    {
        await using TwoReplicaTestApplication site = new(servers, StoreKind.Sqlite)
        {
            More = services => _ = isOpen
                ? services.AddTransient(typeof(IPipelineBehavior<,>), typeof(AccessCheck<,>))
                : services.AddScoped<IPipelineBehavior<Book, Unit>, AccessCheck<Book, Unit>>(),
        };

        Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => site.StartAsync(replicas: 1));

        Assert.StartsWith("CATGA7114", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_behavior_that_is_also_applied_can_be_registered_under_its_interface()
    {
        await using TwoReplicaTestApplication site = await StartAsync(StoreKind.Sqlite, static services => services
            .AddTransient(typeof(IPipelineBehavior<,>), typeof(AccessCheck<,>)).AddPipelineBehavior<Book, Unit, AccessCheck<Book, Unit>>());

        Assert.False((await EnqueueManyContractTests.SendAsync(site, new Book("secret"))).IsSuccess);
    }

    [Fact]
    public async Task Two_leader_services_of_one_type_are_refused_without_names()
    {
        Exception refusal = await Assert.ThrowsAnyAsync<Exception>(() => StartAsync(StoreKind.Replicated, services => services
            .AddHostedServiceOnLeader(_ => new Poller(new())).AddHostedServiceOnLeader(_ => new Poller(new()))));

        Assert.Contains("CATGA7915", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_leader_services_of_one_type_run_if_they_have_names()
    {
        Dictionary<string, TaskCompletionSource> started = new(StringComparer.Ordinal) { ["east"] = new(), ["west"] = new() };
        await using TwoReplicaTestApplication site = await StartAsync(StoreKind.Replicated, services =>
        {
            foreach ((string name, TaskCompletionSource signal) in started)
                services.AddHostedServiceOnLeader(name, _ => new Poller(signal));
        });

        await site.Cluster.RunUntilAsync(() => started["east"].Task.IsCompleted && started["west"].Task.IsCompleted);
    }

    private Task<TwoReplicaTestApplication> StartAsync(StoreKind store, Action<IServiceCollection>? more = null) =>
        new TwoReplicaTestApplication(servers, store) { More = more }.StartAsync(replicas: store == StoreKind.Replicated ? 2 : 1);

    internal sealed record Settle(Guid MessageId, string Way) : ICommand, IIdentified;

    private sealed class SettleHandler(Work work, IJobScheduler jobs, TimeProvider clock) : IRequestHandler<Settle>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(Settle request, CancellationToken cancellationToken)
        {
            DateTimeOffset now = clock.GetUtcNow();
            return request.Way switch
            {
                "delay" => (await jobs.SendAtAsync(request, now, null, cancellationToken)).Error ?? CatgaResult.Success(),
                "timer" => await jobs.SetTimerAsync("order/7", "settle", request, now, cancellationToken),
                "new id" => await jobs.SetTimerAsync("order/7", "settle", new Settle(Guid.NewGuid(), "ready"), now, cancellationToken),
                _ => await work.DoAsync(request.Way, hasEffect: true, cancellationToken),
            };
        }
    }

    private sealed class Listener : INotificationHandler<Notice>, INotificationHandler<RunFailed<Book>>
    {
        public ValueTask HandleAsync(Notice notification, CancellationToken cancellationToken) => default;

        public ValueTask HandleAsync(RunFailed<Book> notification, CancellationToken cancellationToken) => default;
    }

    private sealed class AccessCheck<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
    {
        public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(TRequest request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<TRequest, TResponse> => new(new CatgaError(CatgaErrorCodes.Forbidden, "Access is denied."));
    }

    private sealed class Poller(TaskCompletionSource started) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.FromResult(started.TrySetResult());
    }
}
