using Catga.Outbox;

namespace Catga.Compare.Load.Application;

/// <summary>A command that inserts a row, and publishes an event whose handler inserts another.</summary>
internal sealed record PlaceOrder(long Number) : ICommand;

[FromBus]
internal sealed record OrderPlaced(long Number, string Street) : INotification;

internal sealed class PlaceOrderHandler(ShopContext context, IOutbox outbox) : IRequestHandler<PlaceOrder>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(PlaceOrder request, CancellationToken cancellationToken)
    {
        context.Orders.Add(new(request.Number, "book"));
        outbox.Enqueue(new OrderPlaced(request.Number, "Main Street"));
        return new(CatgaResult.Success());
    }
}

internal sealed class OrderPlacedHandler(ShopContext context, Tally tally) : INotificationHandler<OrderPlaced>
{
    public async ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken)
    {
        await tally.CountAsync();
        context.Parcels.Add(new(notification.Number, notification.Street));
    }
}
