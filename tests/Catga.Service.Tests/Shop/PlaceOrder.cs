using System.Collections.Concurrent;
using System.ComponentModel.DataAnnotations;
using Catga.Jobs;

namespace Catga.Service.Tests.Shop;

internal sealed record PlaceOrder(Guid MessageId, string Item, [Range(1, 9)] int Count = 1) : ICommand<Guid>, IIdentified;

internal sealed record OrderPlaced(Guid OrderId) : INotification;

internal sealed record Remind(Guid OrderId) : ICommand;

internal sealed record CloseDay : ICommand;

/// <summary>What the handlers have done outside of the database.</summary>
internal sealed class CallLog : ConcurrentQueue<string>;

internal sealed class PlaceOrderHandler(ShopContext shop, IOutbox outbox, IJobScheduler jobs)
    : IRequestHandler<PlaceOrder, Guid>
{
    public async ValueTask<CatgaResult<Guid>> HandleAsync(PlaceOrder request, CancellationToken cancellationToken)
    {
        Order order = shop.Orders.Add(new() { Item = request.Item }).Entity;
        outbox.Enqueue(new OrderPlaced(order.Id));
        CatgaResult<Guid> reminder =
            _ = await jobs.SendAtAsync(new Remind(order.Id), DateTimeOffset.UnixEpoch, cancellationToken: cancellationToken);
        return request.Item == "sold out" ? CatgaError.Conflict("The item is sold out.") : reminder.Error ?? (CatgaResult<Guid>)order.Id;
    }
}

internal sealed class CallLogHandler(CallLog callLog) : INotificationHandler<OrderPlaced>, IRequestHandler<Remind>
{
    public ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken)
    {
        callLog.Enqueue($"placed {notification.OrderId}");
        return default;
    }

    public ValueTask<CatgaResult<Unit>> HandleAsync(Remind request, CancellationToken cancellationToken)
    {
        callLog.Enqueue($"reminded {request.OrderId}");
        return new(CatgaResult.Success());
    }
}

[Schedule("0 3 * * *")]
internal sealed class CloseDayHandler : IRequestHandler<CloseDay>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(CloseDay request, CancellationToken cancellationToken) =>
        new(CatgaResult.Success());
}
