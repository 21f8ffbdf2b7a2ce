using Catga;
using Catga.Messaging;

namespace Depot;

/// <summary>An event with three handlers. It is half delivered while one of them fails.</summary>
internal sealed record OrderPlaced(string Text) : INotification;

internal sealed class BillHandler(IEffects effects) : INotificationHandler<OrderPlaced>
{
    public ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken)
    {
        effects.Add("billed", notification.Text);
        return default;
    }
}

/// <summary>Catga records the success of this handler separately, so a crash can make it run twice.</summary>
[NotTransactional]
internal sealed class MailHandler(ISender sender) : INotificationHandler<OrderPlaced>
{
    public async ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken) =>
        _ = (await sender.SendAsync(new AddEffect("mailed", notification.Text), cancellationToken)).GetValueOrThrow();
}

/// <summary>Fails in each first attempt, so a relay that ends under load leaves half-delivered events.</summary>
internal sealed class PackHandler(IEffects effects, Trouble trouble, ReceivedMessage message)
    : INotificationHandler<OrderPlaced>
{
    public async ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken)
    {
        effects.Add("packed", notification.Text);
        await trouble.CauseAsync(notification.Text, cancellationToken);
        if (message.Attempt == 1)
            throw new IOException("The packer is busy.");
    }
}
