using Catga.Outbox;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Calls the event handlers in the running request's scope, and stores the messages that they add.</summary>
internal sealed class DomainEventPublisher(IPublisher publisher, OutboxBuffer outbox, IOutboxStore store)
{
    // The outbox of the request can be closed already, because the last changes are saved after the handler.
    private readonly OutboxBehavior<IReadOnlyList<INotification>, Unit> _outbox = new(outbox, store);

    internal async Task PublishAsync(IReadOnlyList<INotification> events, CancellationToken cancellationToken)
    {
        CatgaResult<Unit> published =
            await _outbox.HandleAsync(events, new Handlers(publisher), cancellationToken).ConfigureAwait(false);
        _ = published.GetValueOrThrow();
    }

    private readonly struct Handlers(IPublisher publisher) : INext<IReadOnlyList<INotification>, Unit>
    {
        public async ValueTask<CatgaResult<Unit>> InvokeAsync(
            IReadOnlyList<INotification> request, CancellationToken cancellationToken)
        {
            foreach (INotification notification in request)
                await publisher.PublishAsync(notification, cancellationToken).ConfigureAwait(false);
            return CatgaResult.Success();
        }
    }
}
