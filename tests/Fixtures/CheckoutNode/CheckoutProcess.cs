using Catga;
using Catga.Jobs;
using Catga.Outbox;

namespace CheckoutNode;

[FromBus]
internal sealed record OrderAccepted(Guid OrderId, DateTimeOffset PayBefore) : INotification;

[FromBus]
internal sealed record PaymentReceived(Guid OrderId) : INotification;

[FromBus]
internal sealed record StockReserved(Guid OrderId) : INotification;

internal sealed record EndWaiting(Guid OrderId) : ICommand;

internal sealed record ShipOrder(Guid OrderId) : ICommand;

[FromBus]
internal sealed record CheckoutDecided(Guid OrderId, string Decision) : INotification;

internal sealed class Checkout
{
    public required Guid Id { get; init; }
    public DateTimeOffset? PayBefore { get; set; }
    public bool IsPaid { get; set; }
    public bool IsReserved { get; set; }
    public bool IsLate { get; set; }
    public bool CannotShip { get; set; }
    public string? Decision { get; set; }
}

[OneAtATime(nameof(OrderAccepted.OrderId))]
internal sealed class CheckoutProcess(CheckoutContext shop, IOutbox outbox, IJobScheduler jobs)
    : INotificationHandler<OrderAccepted>, INotificationHandler<PaymentReceived>, INotificationHandler<StockReserved>,
        INotificationHandler<RunFailed<ShipOrder>>, IRequestHandler<EndWaiting>
{
    public ValueTask HandleAsync(OrderAccepted order, CancellationToken cancellationToken) =>
        ChangeAsync(order.OrderId, checkout => checkout.PayBefore = order.PayBefore, cancellationToken);

    public ValueTask HandleAsync(PaymentReceived payment, CancellationToken cancellationToken) =>
        ChangeAsync(payment.OrderId, checkout => checkout.IsPaid = true, cancellationToken);

    public ValueTask HandleAsync(StockReserved stock, CancellationToken cancellationToken) =>
        ChangeAsync(stock.OrderId, checkout => checkout.IsReserved = true, cancellationToken);

    public ValueTask HandleAsync(RunFailed<ShipOrder> failure, CancellationToken cancellationToken) =>
        ChangeAsync(failure.Command.OrderId, checkout => checkout.CannotShip = true, cancellationToken);

    public async ValueTask<CatgaResult<Unit>> HandleAsync(EndWaiting request, CancellationToken cancellationToken)
    {
        await ChangeAsync(request.OrderId, checkout => checkout.IsLate = true, cancellationToken);
        return Unit.Value;
    }

    // Any message can come first. It records a fact, and the decision follows from all facts so far.
    private async ValueTask ChangeAsync(Guid id, Action<Checkout> record, CancellationToken cancellationToken)
    {
        Checkout checkout = await shop.Checkouts.FindAsync([id], cancellationToken)
            ?? shop.Checkouts.Add(new() { Id = id }).Entity;
        record(checkout);
        if (checkout is { Decision: null, PayBefore: not null, IsPaid: true, IsReserved: true })
        {
            checkout.Decision = "ship";
            _ = (await jobs.EnqueueAsync(new ShipOrder(id), cancellationToken: cancellationToken)).GetValueOrThrow();
        }

        if (checkout is { Decision: null, IsLate: true } or { Decision: "ship", CannotShip: true })
            outbox.Enqueue(new CheckoutDecided(id, checkout.Decision = "cancel"));
        if (checkout is { Decision: "cancel", IsPaid: true })
            outbox.Enqueue(new CheckoutDecided(id, checkout.Decision = "refund"));

        CatgaResult<Unit> timer = checkout is { Decision: null, PayBefore: { } deadline }
            ? await jobs.SetTimerAsync($"checkout/{id}", "deadline", new EndWaiting(id), deadline, cancellationToken)
            : await jobs.CancelTimerAsync($"checkout/{id}", "deadline", cancellationToken);
        _ = timer.GetValueOrThrow();
    }
}
