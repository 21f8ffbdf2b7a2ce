using Catga.Cluster.DependencyInjection;
using Catga.Jobs;
using Catga.Outbox;
using Catga.Store;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Tests.Testing;

/// <summary>The application that the samples of the guide test.</summary>
internal static class ShopTestApplication
{
    internal static IServiceCollection AddShop(this IServiceCollection services) => services
        .AddCatga()
        .AddCatgaCluster()
        .AddReplicatedStore()
        .AddOutboxProcessor()
        .AddSingletonTask<DailyReport>()
        .AddSingleton<Mailbox>();
}

/// <summary>The mails that the shop has sent.</summary>
internal sealed class Mailbox
{
    private readonly List<string> _mails = [];

    internal IReadOnlyList<string> Mails
    {
        get
        {
            lock (_mails)
                return [.. _mails];
        }
    }

    internal void Send(string mail)
    {
        lock (_mails)
            _mails.Add(mail);
    }
}

internal sealed class FeedReader : IKeyedTask
{
    public Task RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken) =>
        new TaskCompletionSource().Task.WaitAsync(cancellationToken);
}

internal sealed record CloseShop : ICommand;

[LeaderOnly]
internal sealed class CloseShopHandler : IRequestHandler<CloseShop>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(CloseShop request, CancellationToken cancellationToken) =>
        new(CatgaResult.Success());
}

/// <summary>The response is the number of orders so far.</summary>
internal sealed record PlaceOrder(string Item) : ICommand<int>;

internal sealed record OrderPlaced(string Item) : INotification;

[ForwardToLeader]
[Transactional]
[UsesOutbox]
internal sealed class PlaceOrderHandler(IStoreTransaction store, IOutbox outbox) : IRequestHandler<PlaceOrder, int>
{
    public ValueTask<CatgaResult<int>> HandleAsync(PlaceOrder request, CancellationToken cancellationToken)
    {
        int orders = store.Get<int>("orders") + 1;
        store.Put("orders", orders);
        outbox.Enqueue(new OrderPlaced(request.Item));
        return new(orders);
    }
}

internal sealed class SendReceipt(Mailbox mailbox) : INotificationHandler<OrderPlaced>
{
    public ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken)
    {
        mailbox.Send($"Receipt for {notification.Item}");
        return default;
    }
}

internal sealed class DailyReport(
    IClusterCoordinator coordinator, Mailbox mailbox, TimeProvider clock, ILogger<DailyReport> logger)
    : SingletonTaskRunner(coordinator, logger, clock: clock)
{
    private readonly TimeProvider _clock = clock;

    protected override string TaskName => "daily report";

    protected override async Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken)
    {
        using PeriodicTimer midnight = new(TimeSpan.FromDays(1), _clock);
        while (await midnight.WaitForNextTickAsync(cancellationToken))
            mailbox.Send("Report");
    }
}

internal sealed record CloseDay : ICommand;

[Schedule("0 3 * * *")]
internal sealed class CloseDayHandler(Mailbox mailbox) : IRequestHandler<CloseDay>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(CloseDay request, CancellationToken cancellationToken)
    {
        mailbox.Send("Day closed");
        return new(CatgaResult.Success());
    }
}
