using Catga;
using Catga.Jobs;
using Catga.Outbox;

namespace Depot;

/// <summary>
/// Stores an event, an enqueued command and a delayed one. It answers with the number of the customer's order, which is
/// unique only if the handlers with this key take turns on all replicas.
/// </summary>
internal sealed record PlaceOrder(Guid MessageId, string Customer, string Text) : ICommand<int>, IIdentified;

[OneAtATime(nameof(PlaceOrder.Customer))]
internal sealed class PlaceOrderHandler(IEffects effects, IOutbox outbox, IJobScheduler jobs, TimeProvider clock)
    : IRequestHandler<PlaceOrder, int>
{
    public async ValueTask<CatgaResult<int>> HandleAsync(PlaceOrder request, CancellationToken cancellationToken)
    {
        string step = $"ordered by {request.Customer}";
        int earlier = await effects.CountAsync(step, cancellationToken);
        effects.Add(step, request.Text);
        outbox.Enqueue(new OrderPlaced(request.Text), key: request.Text);
        _ = (await jobs.EnqueueAsync(new Pick(request.Text), id: null, cancellationToken)).GetValueOrThrow();
        DateTimeOffset soon = clock.GetUtcNow().AddSeconds(1);
        _ = (await jobs.SendAtAsync(new AddEffect("reminded", request.Text), soon, id: null, cancellationToken))
            .GetValueOrThrow();
        return earlier + 1;
    }
}
