using Catga;
using OrderSystem.Orders;

namespace OrderSystem.Statistics;

/// <summary>Updates the statistics when something happens to an order.</summary>
/// <remarks>The command that it sends has the transaction.</remarks>
[NotTransactional]
internal sealed class StatisticsProjection(IMediator mediator) :
    INotificationHandler<OrderPlaced>,
    INotificationHandler<OrderPaid>,
    INotificationHandler<OrderShipped>,
    INotificationHandler<OrderCancelled>
{
    public ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken) => CountAsync(
        new CountStep(notification.OrderId, Before: null, OrderStatus.Pending, notification.Total), cancellationToken);

    public ValueTask HandleAsync(OrderPaid notification, CancellationToken cancellationToken) => CountAsync(
        new CountStep(notification.OrderId, OrderStatus.Pending, OrderStatus.Paid, Revenue: 0), cancellationToken);

    public ValueTask HandleAsync(OrderShipped notification, CancellationToken cancellationToken) => CountAsync(
        new CountStep(notification.OrderId, OrderStatus.Paid, OrderStatus.Shipped, Revenue: 0), cancellationToken);

    public ValueTask HandleAsync(OrderCancelled notification, CancellationToken cancellationToken) => CountAsync(
        new CountStep(notification.OrderId, notification.Before, OrderStatus.Cancelled, -notification.Total),
        cancellationToken);

    // The outbox delivers the message again only if the handler throws an exception.
    private async ValueTask CountAsync(CountStep step, CancellationToken cancellationToken)
    {
        CatgaResult<Unit> counted = await mediator.SendAsync(step, cancellationToken);
        if (!counted.IsSuccess)
            throw new InvalidOperationException($"A step of order {step.OrderId} was not counted: {counted.Error}");
    }
}
