using ShopLibrary;

namespace Catga.Tests.Libraries;

/// <summary>The third handler with this name.</summary>
internal sealed class OrderPlacedHandler(IShopJournal callLog) : INotificationHandler<OrderPlaced>
{
    public ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken)
    {
        callLog.Note("the tests look at " + notification.Sku);
        return default;
    }
}

[HandlerOrder(-1)]
internal sealed class EarlyOrderPlacedHandler(IShopJournal callLog) : INotificationHandler<OrderPlaced>
{
    public ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken)
    {
        callLog.Note("the tests look ahead at " + notification.Sku);
        return default;
    }
}

/// <summary>
/// Handles a request that a library also handles. The library's handler is used unless a test registers this one.
/// </summary>
internal sealed class FakePlaceOrderHandler : IRequestHandler<PlaceOrder, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(PlaceOrder request, CancellationToken cancellationToken) =>
        new($"fake order of {request.Sku}");
}
