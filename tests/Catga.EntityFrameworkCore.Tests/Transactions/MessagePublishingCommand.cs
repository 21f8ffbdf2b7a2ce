using Catga.Outbox;
using OutboxShop;

namespace Catga.EntityFrameworkCore.Tests.Transactions;

/// <summary>A command whose handler changes nothing, and sends a message for each key.</summary>
internal sealed record Announce(string?[] Keys) : ICommand;

[Transactional]
[UsesOutbox]
internal sealed class AnnounceHandler(IOutbox outbox) : IRequestHandler<Announce>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Announce request, CancellationToken cancellationToken)
    {
        foreach (string? key in request.Keys)
            outbox.Enqueue(new OrderPlaced(Guid.NewGuid()), key);
        return new(CatgaResult.Success());
    }
}
