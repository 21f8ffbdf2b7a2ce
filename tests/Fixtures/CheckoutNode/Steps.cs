using Catga;
using Catga.Jobs;
using Catga.Outbox;

namespace CheckoutNode;

/// <summary>Ships an order, or returns why it cannot.</summary>
internal delegate Task<CatgaError?> Carrier(Guid orderId, CancellationToken cancellationToken);

[Background(Queue = "shipping", MaxAttempts = 2, FirstPauseSeconds = 0)]
internal sealed class ShipOrderHandler(CheckoutContext shop, Carrier carrier, IOutbox outbox) : IRequestHandler<ShipOrder>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(ShipOrder request, CancellationToken cancellationToken)
    {
        shop.Outcomes.Add(new(Guid.NewGuid(), request.OrderId, "ship"));
        await shop.SaveChangesAsync(cancellationToken);

        // The confirmation of these orders never arrives.
        if (!$"{request.OrderId}".StartsWith("eeeeeeee", StringComparison.Ordinal))
            outbox.Enqueue(new OrderShipped(request.OrderId));
        return await carrier(request.OrderId, cancellationToken) ?? CatgaResult.Success();
    }
}

internal sealed class CheckoutDecidedHandler(CheckoutContext shop) : INotificationHandler<CheckoutDecided>
{
    public ValueTask HandleAsync(CheckoutDecided notification, CancellationToken cancellationToken)
    {
        shop.Outcomes.Add(new(Guid.NewGuid(), notification.OrderId, notification.Decision));
        return default;
    }
}

/// <summary>Stands in for the services that accept orders, reserve stock and take payments.</summary>
internal sealed record ReportFact(INotification Fact) : ICommand;

internal sealed class ReportFactHandler(IOutbox outbox) : IRequestHandler<ReportFact>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(ReportFact request, CancellationToken cancellationToken)
    {
        outbox.Enqueue(request.Fact);
        return new(Unit.Value);
    }
}
