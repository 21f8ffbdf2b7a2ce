using Catga;
using Catga.Outbox;

namespace Rollout;

/// <summary>Writes one row, and publishes an event for each number in a range, which can be empty.</summary>
internal sealed record Sell(Guid MessageId, int First, int Count) : ICommand, IIdentified;

[FromBus]
internal sealed record Sold(int Sale) : INotification;

internal sealed class SellHandler(SalesContext sales, IOutbox outbox) : IRequestHandler<Sell>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Sell request, CancellationToken cancellationToken)
    {
        await sales.SaveAsync("sold", request.First, cancellationToken);
        foreach (int sale in Enumerable.Range(request.First, request.Count))
            outbox.Enqueue(new Sold(sale));
        return Unit.Value;
    }
}
