using Catga.RabbitMQ.Tests.Broker;
using Catga.RabbitMQ.Tests.Interop.Contracts;

namespace Catga.RabbitMQ.Tests.Interop;

/// <summary>The messages as the service with Catga declares them, in a namespace of its own.</summary>
internal static class Names
{
    private const string Contracts = "Catga.RabbitMQ.Tests.Interop.Contracts";

    internal const string OrderPlaced = Contracts + ":OrderPlaced";
    internal const string OrderFailed = $"MassTransit:Fault[[{OrderPlaced}]]";
    internal const string ItemShipped = Contracts + ":ItemShipped";
    internal const string ParcelProblem = Contracts + ":ParcelProblem";
    internal const string ParcelNews = Contracts + ":IParcelNews";
}

[MessageName(Names.OrderPlaced)]
internal sealed record PlacedOrder(int OrderId, decimal Total, Payment Payment) : IOrderEvent, INotification;

[FromBus]
[MessageName(Names.ItemShipped)]
internal sealed record MarkShipped(int OrderId, decimal Weight, Payment Payment, string? Parcel) : ICommand;

internal sealed class MarkShippedHandler(HandlerCallRecorder callLog) : IRequestHandler<MarkShipped, Unit>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(MarkShipped request, CancellationToken cancellationToken)
    {
        if (FailingOrderNumbers.AlwaysFails(request.OrderId))
            return new(CatgaError.NotFound("order"));
        if (FailingOrderNumbers.FailsOnce(request.OrderId) && callLog.WriteOnce($"busy {request.OrderId}"))
            return new(CatgaError.Unavailable("The shop is busy."));
        callLog.Write($"shipped {request}");
        return new(Unit.Value);
    }
}

[FromBus]
[MessageName(Names.OrderFailed)]
internal sealed record OrderFailed(PlacedOrder Message, IReadOnlyList<OrderFailed.Error> Exceptions) : INotification
{
    internal sealed record Error(string Message);
}

internal sealed class OrderFailedHandler(HandlerCallRecorder callLog) : INotificationHandler<OrderFailed>
{
    public ValueTask HandleAsync(OrderFailed notification, CancellationToken cancellationToken)
    {
        callLog.Write($"{notification.Message.OrderId}: {notification.Exceptions[0].Message}");
        return default;
    }
}

/// <summary>The base class of a message that this service does not know.</summary>
[FromBus]
[MessageName(Names.ParcelProblem)]
internal sealed record Apologize(int OrderId) : ICommand;

/// <summary>An interface of the same message.</summary>
[FromBus]
[MessageName(Names.ParcelNews)]
internal sealed record ParcelNews(string Parcel) : INotification;

internal sealed class ParcelHandler(HandlerCallRecorder callLog) : IRequestHandler<Apologize, Unit>, INotificationHandler<ParcelNews>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Apologize request, CancellationToken cancellationToken)
    {
        callLog.Write($"sorry {request.OrderId}");
        return new(Unit.Value);
    }

    public ValueTask HandleAsync(ParcelNews notification, CancellationToken cancellationToken)
    {
        callLog.Write($"news {notification.Parcel}");
        return default;
    }
}
