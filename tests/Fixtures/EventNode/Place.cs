using Catga;
using Catga.Messaging;
using Catga.Outbox;

namespace EventNode;

internal sealed record Place(Guid MessageId) : ICommand, IIdentified;

internal sealed record ReadEffects : IQuery<string[]>;

[FromBus]
internal sealed record Placed(Guid OrderId) : INotification;

[OneAtATime(nameof(Place.MessageId))]
internal sealed class PlaceHandler(IOutbox outbox) : IRequestHandler<Place>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Place request, CancellationToken cancellationToken)
    {
        outbox.Enqueue(new Placed(request.MessageId));
        return new(Unit.Value);
    }
}

internal sealed class ReadEffectsHandler(IEffects effects) : IRequestHandler<ReadEffects, string[]>
{
    public async ValueTask<CatgaResult<string[]>> HandleAsync(ReadEffects request, CancellationToken cancellationToken) =>
        await effects.ReadAsync(cancellationToken);
}

internal sealed class Bill(IEffects effects) : INotificationHandler<Placed>
{
    public ValueTask HandleAsync(Placed notification, CancellationToken cancellationToken)
    {
        effects.Add($"billed {notification.OrderId}");
        return default;
    }
}

/// <summary>Fails twice for each order, after it has done its work.</summary>
internal sealed class Pack(IEffects effects, ReceivedMessage message) : INotificationHandler<Placed>
{
    public ValueTask HandleAsync(Placed notification, CancellationToken cancellationToken)
    {
        effects.Add($"packed {notification.OrderId}");
        return message.Attempt <= 2 ? throw new InvalidOperationException("The warehouse is busy.") : default;
    }
}

[FromBus(Queue = "thanks")]
[OneAtATime(nameof(Placed.OrderId))]
internal sealed class Thank(IEffects effects) : INotificationHandler<Placed>
{
    public ValueTask HandleAsync(Placed notification, CancellationToken cancellationToken)
    {
        effects.Add($"thanked {notification.OrderId}");
        return default;
    }
}
