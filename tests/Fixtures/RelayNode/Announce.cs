using Catga;
using Catga.Outbox;

namespace RelayNode;

internal sealed record Announce(Guid MessageId, int Number) : ICommand, IIdentified;

internal sealed record Announced(int Number) : INotification;

internal sealed class AnnounceHandler(IOutbox outbox) : IRequestHandler<Announce>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Announce request, CancellationToken cancellationToken)
    {
        outbox.Enqueue(new Announced(request.Number), key: "numbers");
        return new(CatgaResult.Success());
    }
}
