using Catga;
using Catga.Cluster;
using Catga.Outbox;

namespace Agenda;

/// <summary>Sends a message through the outbox. Its receiver writes a note.</summary>
public sealed record Announce(string Text) : ICommand;

/// <summary>The message.</summary>
[FromBus]
[MessageName("Agenda:Announced")]
public sealed record Announced(string Text) : INotification;

[ForwardToLeader]
[Transactional]
[UsesOutbox]
internal sealed class AnnounceHandler(IOutbox outbox) : IRequestHandler<Announce>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Announce request, CancellationToken cancellationToken)
    {
        outbox.Enqueue(new Announced(request.Text), key: request.Text);
        return new(Unit.Value);
    }
}

internal sealed class AnnouncedHandler(ISender sender) : INotificationHandler<Announced>
{
    public async ValueTask HandleAsync(Announced notification, CancellationToken cancellationToken)
    {
        CatgaResult<string> written = await sender.SendAsync(new WriteNote(notification.Text), cancellationToken);
        if (written.Error is { } error)
            throw new InvalidOperationException(error.Message);
    }
}
