using Catga;
using Catga.Jobs;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;

namespace CheckoutNode;

[FromBus]
internal sealed record OrderAccepted(Guid OrderId, DateTimeOffset PayBefore, string? Customer = null) : INotification;

[FromBus]
internal sealed record PaymentReceived(Guid OrderId) : INotification;

[FromBus]
internal sealed record StockReserved(Guid OrderId) : INotification;

[FromBus]
internal sealed record OrderShipped(Guid OrderId) : INotification;

[FromBus]
internal sealed record CheckoutDecided(Guid OrderId, string Decision) : INotification;

internal sealed record ShipOrder(Guid OrderId) : ICommand;

internal sealed record EndWaiting(Guid OrderId) : ICommand;

internal sealed record EndShipping(Guid OrderId) : ICommand;

internal sealed class Checkout
{
    public required Guid Id { get; init; }
    public string? Customer { get; set; }
    public DateTimeOffset? PayBefore { get; set; }
    public bool IsPaid { get; set; }
    public bool IsReserved { get; set; }
    public bool IsLate { get; set; }
    public bool? IsShipped { get; set; }
    public Guid ShipmentRunId { get; set; }
    public string? Decision { get; set; }
    public DateTimeOffset? Deadline { get; set; }
}

[OneAtATime(nameof(OrderAccepted.OrderId))]
internal sealed class CheckoutProcess(CheckoutContext shop, IOutbox outbox, IJobScheduler jobs, TimeProvider clock)
    : INotificationHandler<OrderAccepted>, INotificationHandler<PaymentReceived>, INotificationHandler<StockReserved>,
        INotificationHandler<OrderShipped>, INotificationHandler<RunFailed<ShipOrder>>,
        INotificationHandler<RunStopped<ShipOrder>>, IRequestHandler<EndWaiting>, IRequestHandler<EndShipping>
{
    public ValueTask HandleAsync(OrderAccepted order, CancellationToken cancellationToken) => ChangeAsync(
        order.OrderId,
        checkout => (checkout.PayBefore, checkout.Customer) = (order.PayBefore.ToUniversalTime(), order.Customer),
        cancellationToken);

    public ValueTask HandleAsync(PaymentReceived payment, CancellationToken cancellationToken) =>
        ChangeAsync(payment.OrderId, checkout => checkout.IsPaid = true, cancellationToken);

    public ValueTask HandleAsync(StockReserved stock, CancellationToken cancellationToken) =>
        ChangeAsync(stock.OrderId, checkout => checkout.IsReserved = true, cancellationToken);

    public ValueTask HandleAsync(OrderShipped shipment, CancellationToken cancellationToken) =>
        ChangeAsync(shipment.OrderId, checkout => checkout.IsShipped = true, cancellationToken);

    public ValueTask HandleAsync(RunStopped<ShipOrder> stop, CancellationToken cancellationToken) =>
        ChangeAsync(stop.Command.OrderId, checkout => checkout.IsShipped = false, cancellationToken);

    public async ValueTask HandleAsync(RunFailed<ShipOrder> failure, CancellationToken cancellationToken)
    {
        await ChangeAsync(failure.Command.OrderId, checkout => checkout.IsShipped = false, cancellationToken);

        // The failure is handled, so it needs no alert. An operator may have discarded the run already.
        _ = await jobs.DiscardRunAsync(failure.RunId, cancellationToken);
    }

    public async ValueTask<CatgaResult<Unit>> HandleAsync(EndWaiting request, CancellationToken cancellationToken)
    {
        await ChangeAsync(request.OrderId, checkout => checkout.IsLate = true, cancellationToken);
        return Unit.Value;
    }

    // A step that has not ended is stopped, and checked again later. An ended step without a confirmation has failed.
    public async ValueTask<CatgaResult<Unit>> HandleAsync(EndShipping request, CancellationToken cancellationToken)
    {
        Checkout step = await shop.Checkouts.SingleAsync(each => each.Id == request.OrderId, cancellationToken);
        Action<Checkout> record = (await jobs.StopRunAsync(step.ShipmentRunId, cancellationToken)).IsSuccess
            ? checkout => checkout.Deadline = clock.GetUtcNow().AddMinutes(10)
            : checkout => checkout.IsShipped ??= false;
        await ChangeAsync(request.OrderId, record, cancellationToken);
        return Unit.Value;
    }

    // Any message can come first. It records a fact, and the decision follows from all facts so far.
    private async ValueTask ChangeAsync(Guid id, Action<Checkout> record, CancellationToken cancellationToken)
    {
        Checkout checkout = await shop.Checkouts.FindAsync([id], cancellationToken)
            ?? shop.Checkouts.Add(new() { Id = id, Deadline = clock.GetUtcNow().AddHours(1) }).Entity;
        record(checkout);
        if (checkout is { Decision: null, PayBefore: not null, IsPaid: true, IsReserved: true })
        {
            (checkout.Decision, checkout.Deadline) = ("ship", clock.GetUtcNow().AddDays(1));
            checkout.ShipmentRunId =
                (await jobs.EnqueueAsync(new ShipOrder(id), cancellationToken: cancellationToken)).GetValueOrThrow();
        }

        if (checkout is { Decision: null, IsLate: true } or { Decision: "ship", IsShipped: false })
            outbox.Enqueue(new CheckoutDecided(id, checkout.Decision = "cancel"));
        if (checkout is { Decision: "cancel", IsPaid: true })
            outbox.Enqueue(new CheckoutDecided(id, checkout.Decision = "refund"));

        // Every state that waits for something has a deadline.
        ICommand? timeout = checkout switch
        {
            { Decision: null, PayBefore: null } => new ReportUnmatched(id),
            { Decision: null } => new EndWaiting(id),
            { Decision: "ship", IsShipped: null } => new EndShipping(id),
            _ => null,
        };
        checkout.Deadline = timeout switch { null => null, EndWaiting => checkout.PayBefore, _ => checkout.Deadline };
        CatgaResult<Unit> timer = timeout is not null && checkout.Deadline is { } deadline
            ? await jobs.SetTimerAsync($"checkout/{id}", "deadline", timeout, deadline, cancellationToken)
            : await jobs.CancelTimerAsync($"checkout/{id}", "deadline", cancellationToken);
        _ = timer.GetValueOrThrow();
    }
}
