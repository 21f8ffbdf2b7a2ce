using Catga.Cluster.Tests.Fakes;
using Catga.Messaging;

namespace Catga.Cluster.Tests.Receiving;

/// <summary>A command that another service sends. Its id is only in the envelope.</summary>
[FromBus]
[MessageName("billing.paid")]
internal sealed record MarkPaid(int OrderId, Guid MessageId = default) : ICommand, IIdentified;

[ForwardToLeader]
internal sealed class MarkPaidHandler(CommandScope commands, CallLog callLog) : IRequestHandler<MarkPaid, Unit>
{
    internal const int Unpaid = 13;

    public ValueTask<CatgaResult<Unit>> HandleAsync(MarkPaid request, CancellationToken cancellationToken)
    {
        CommandContext context = commands.Current!;
        callLog.Write($"{request.OrderId} {request.MessageId} from {context.Caller} in {context.Origin}");
        return new(request.OrderId == Unpaid ? CatgaError.Unavailable("The bank is closed.") : Unit.Value);
    }
}

[FromBus]
[MessageName("billing.closed")]
internal sealed record MonthClosed(string Month) : INotification;

internal sealed class MonthClosedHandler(ReceivedMessage message, CallLog callLog) : INotificationHandler<MonthClosed>
{
    public ValueTask HandleAsync(MonthClosed notification, CancellationToken cancellationToken)
    {
        callLog.Write($"{notification.Month} {message.Id}");
        return default;
    }
}

/// <summary>This service sends the message itself, and has no handler for it.</summary>
[FromBus]
internal sealed record Unhandled : INotification;

/// <summary>This service has a handler for the message, but no other service may send it.</summary>
[MessageName("billing.internal")]
internal sealed record Internal : ICommand;

internal sealed class InternalHandler : IRequestHandler<Internal, Unit>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Internal request, CancellationToken cancellationToken) =>
        new(Unit.Value);
}
