using Catga.Jobs;
using Catga.Service.Tests.Events.Shop;

namespace Catga.Service.Tests.Events.Turns;

[FromBus]
internal sealed record OrderAccepted(Guid OrderId, DateTimeOffset PayBefore) : INotification;

[FromBus]
internal sealed record PaymentReceived(Guid OrderId) : INotification;

[FromBus]
internal sealed record StockReserved(Guid OrderId) : INotification;

internal sealed record EndWaiting(Guid OrderId) : ICommand;

[FromBus]
internal sealed record CheckoutDecided(Guid OrderId, string Decision) : INotification;

internal sealed class Checkout
{
    public required Guid Id { get; init; }
    public bool IsAccepted { get; set; }
    public bool IsPaid { get; set; }
    public bool IsReserved { get; set; }
    public bool IsLate { get; set; }
    public bool IsShipped { get; set; }
    public bool IsCancelled { get; set; }
    public bool IsRefunded { get; set; }
}

[OneAtATime(nameof(OrderAccepted.OrderId))]
internal sealed class CheckoutProcess(CheckoutContext shop, IOutbox outbox, IJobScheduler jobs)
    : INotificationHandler<OrderAccepted>, INotificationHandler<PaymentReceived>, INotificationHandler<StockReserved>,
        IRequestHandler<EndWaiting>
{
    public async ValueTask HandleAsync(OrderAccepted order, CancellationToken cancellationToken)
    {
        await ChangeAsync(order.OrderId, checkout => checkout.IsAccepted = true, cancellationToken);
        _ = (await jobs.SendAtAsync(new EndWaiting(order.OrderId), order.PayBefore, order.OrderId, cancellationToken))
            .GetValueOrThrow();
    }

    public ValueTask HandleAsync(PaymentReceived payment, CancellationToken cancellationToken) =>
        ChangeAsync(payment.OrderId, checkout => checkout.IsPaid = true, cancellationToken);

    public ValueTask HandleAsync(StockReserved stock, CancellationToken cancellationToken) =>
        ChangeAsync(stock.OrderId, checkout => checkout.IsReserved = true, cancellationToken);

    public async ValueTask<CatgaResult<Unit>> HandleAsync(EndWaiting request, CancellationToken cancellationToken)
    {
        await ChangeAsync(request.OrderId, checkout => checkout.IsLate = true, cancellationToken);
        return Unit.Value;
    }

    // Each message can be the first one. It only notes a fact, and the decisions follow from all facts so far.
    private async ValueTask ChangeAsync(Guid orderId, Action<Checkout> note, CancellationToken cancellationToken)
    {
        Checkout checkout = await shop.Checkouts.FindAsync([orderId], cancellationToken)
            ?? shop.Checkouts.Add(new() { Id = orderId }).Entity;
        note(checkout);
        if (checkout is { IsAccepted: true, IsPaid: true, IsReserved: true, IsShipped: false, IsCancelled: false })
        {
            checkout.IsShipped = true;
            outbox.Enqueue(new CheckoutDecided(orderId, "ship"));
        }

        if (checkout is { IsLate: true, IsShipped: false, IsCancelled: false })
        {
            checkout.IsCancelled = true;
            outbox.Enqueue(new CheckoutDecided(orderId, "cancel"));
        }

        if (checkout is { IsCancelled: true, IsPaid: true, IsRefunded: false })
        {
            checkout.IsRefunded = true;
            outbox.Enqueue(new CheckoutDecided(orderId, "refund"));
        }
    }
}

internal sealed class CheckoutContext(DbContextOptions<ShopContext> options) : ShopContext(options)
{
    public DbSet<Checkout> Checkouts => Set<Checkout>();
}
