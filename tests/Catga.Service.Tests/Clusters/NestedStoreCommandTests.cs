using System.Collections.Concurrent;
using Catga.Service.Tests.Shop;
using Catga.Store;
using Catga.TestKit.Waiting;

namespace Catga.Service.Tests.Clusters;

/// <summary>A command joins the transaction of the handler that sends it.</summary>
public sealed class NestedStoreCommandTests : IAsyncLifetime
{
    private readonly TestService _service = new()
    {
        Register = static services => services.AddWork().AddRequestHandler<GetBalance, int, GetBalanceHandler>()
            .AddRequestHandler<Notify, Unit, NotifyHandler>().WithReplicatedStore(),
    };

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => await _service.StartAsync();

    public ValueTask DisposeAsync() => _service.DisposeAsync();

    [Fact]
    public async Task A_deposit_takes_effect_once_if_its_sender_has_read_the_balance()
    {
        CatgaResult<Unit> result = await _service.SendAsync(Work.Of(async services =>
        {
            services.Get<IStoreTransaction>().Put("before", services.Get<IStoreTransaction>().Get<int>("balance"));
            (await SendAsync(services, Deposit(10))).GetValueOrThrow();
        }));

        Assert.Equal((null, 10), (result.Error, await BalanceAsync()));
    }

    [Fact]
    public async Task A_deposit_is_rolled_back_with_its_sender_whose_query_has_seen_it()
    {
        int seen = 0;

        await _service.SendAsync(new Work(async services =>
        {
            (await SendAsync(services, Deposit(10))).GetValueOrThrow();
            seen = (await SendAsync(services, new GetBalance())).Value;
            return CatgaError.Invalid("No.");
        }));

        Assert.Equal((10, 0), (seen, await BalanceAsync()));
    }

    [Fact]
    public async Task A_failed_command_undoes_only_its_own_changes_and_those_of_its_nested_commands()
    {
        (await _service.SendAsync(Deposit(1))).GetValueOrThrow();
        TaskCompletionSource senderHasWritten = new();

        (await _service.SendAsync(Work.Of(async services =>
        {
            Task<CatgaResult<Unit>> failing = SendAsync(services, new Work(async inner =>
            {
                (await SendAsync(inner, Deposit(100))).GetValueOrThrow();
                (await SendAsync(inner, Work.That(Enqueue))).GetValueOrThrow();
                await senderHasWritten.Task;
                return CatgaError.Invalid("No.");
            }));
            Task<CatgaResult<Unit>> parallel = SendAsync(services, Deposit(10));
            services.Get<IStoreTransaction>().Put("note", 7);
            senderHasWritten.SetResult();
            Assert.Equal([false, true], (await Task.WhenAll(failing, parallel)).Select(each => each.IsSuccess));
        }))).GetValueOrThrow();

        IStoreReader reader = (await _service.Services.Get<IReplicatedStore>().ReadAsync(cancellationToken: TestToken)).Value;
        Assert.Equal((11, 7), (reader.Get<int>("balance"), reader.Get<int>("note")));
        Assert.True(await _service.Services.Get<IOutboxOperations>().GetStatusAsync(TestToken) is { Pending: 0, Published: 0 });

        static void Enqueue(IServiceProvider services) => services.Get<IOutbox>().Enqueue(new OrderPlaced(Guid.NewGuid()));
    }

    [Fact]
    public async Task Messages_with_one_key_keep_their_order_across_nested_commands()
    {
        Guid[] orders = [Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid()];
        ConcurrentQueue<Guid> handled = new();
        await using TestService service = await new TestService
        {
            Register = services => services.AddSingleton(handled).AddRequestHandler<Work, Unit, WorkHandler>()
                .AddNotificationHandler<OrderPlaced, OrderRecorder>().WithReplicatedStore(),
        }.StartAsync();

        (await service.SendAsync(Work.Of(async services =>
        {
            Enqueue(services, 0);
            (await SendAsync(services, Work.That(inner => Enqueue(inner, 1)))).GetValueOrThrow();
            Enqueue(services, 2);
        }))).GetValueOrThrow();

        await Poll.UntilAsync("three events", () => handled.Count == 3);
        Assert.Equal(orders, handled);

        void Enqueue(IServiceProvider services, int index) => services.Get<IOutbox>().Enqueue(new OrderPlaced(orders[index]), key: "ann");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_separate_transaction_is_refused_only_if_its_message_would_overtake_one_with_its_key(bool isNested)
    {
        Work enqueue = Work.That(services => services.Get<IOutbox>().Enqueue(new OrderPlaced(Guid.NewGuid()), key: "ann"));

        CatgaResult<Unit> result = await _service.SendAsync(Work.Of(async services =>
        {
            (await NotifySeparatelyAsync(services, "ann")).GetValueOrThrow();
            (await (isNested ? SendAsync(services, enqueue) : enqueue.Run(services))).GetValueOrThrow();
            (await NotifySeparatelyAsync(services, "bob")).GetValueOrThrow();
            Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => NotifySeparatelyAsync(services, "ann"));
            Assert.StartsWith("CATGA7215", refusal.Message, StringComparison.Ordinal);
        }));

        Assert.Null(result.Error);
    }

    [Fact]
    public async Task A_command_that_outlives_its_sender_commits_whole_and_once()
    {
        TaskCompletionSource senderHasEnded = new();
        Task<CatgaResult<Unit>>? late = null;

        (await _service.SendAsync(Work.That(sender => late = _service.SendAsync(Work.Of(async services =>
        {
            await Deposit(10).Run(services);
            await senderHasEnded.Task;
            await Deposit(10).Run(services);
        }))))).GetValueOrThrow();
        int during = await BalanceAsync();
        senderHasEnded.SetResult();

        Assert.Equal((0, null, 20), (during, (await late!).Error, await BalanceAsync()));
    }

    private static Work Deposit(int amount) => Work.That(services =>
        services.Get<IStoreTransaction>().Put("balance", services.Get<IStoreTransaction>().Get<int>("balance") + amount));

    private static Task<CatgaResult<Unit>> NotifySeparatelyAsync(IServiceProvider services, string key) => services.Get<IReplicatedStore>()
        .TransactAsync<Unit>(async (_, _) => await SendAsync(services, new Notify(Guid.NewGuid(), key)), TestToken).AsTask();

    private static Task<CatgaResult<T>> SendAsync<T>(IServiceProvider services, IRequest<T> request) =>
        services.Get<ISender>().SendAsync(request, TestToken).AsTask();

    private async Task<int> BalanceAsync() => (await _service.SendAsync(new GetBalance())).GetValueOrThrow();

    internal sealed class OrderRecorder(ConcurrentQueue<Guid> handled) : INotificationHandler<OrderPlaced>
    {
        public ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken)
        {
            handled.Enqueue(notification.OrderId);
            return default;
        }
    }

    internal sealed record Notify(Guid MessageId, string Key) : ICommand, IIdentified;

    internal sealed class NotifyHandler(IOutbox outbox) : IRequestHandler<Notify>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(Notify request, CancellationToken cancellationToken)
        {
            outbox.Enqueue(new OrderPlaced(request.MessageId), request.Key);
            return new(CatgaResult.Success());
        }
    }

    internal sealed record GetBalance : IQuery<int>;

    internal sealed class GetBalanceHandler(IStoreReader store) : IRequestHandler<GetBalance, int>
    {
        public ValueTask<CatgaResult<int>> HandleAsync(GetBalance request, CancellationToken cancellationToken) => new(store.Get<int>("balance"));
    }
}
