using Catga;
using OrderSystem.Orders;

namespace OrderSystem.Statistics;

/// <summary>Updates the statistics after a change of an order.</summary>
/// <param name="OrderId">The id of the order.</param>
/// <param name="Before">The previous status; null for a new order.</param>
/// <param name="After">The new status.</param>
/// <param name="Revenue">The change of the revenue.</param>
internal sealed record CountStep(string OrderId, OrderStatus? Before, OrderStatus After, decimal Revenue)
    : ICommand, IIdentified
{
    /// <summary>An order has each status at most once, so order and status identify the change.</summary>
    public Guid MessageId => StableId.Of($"{OrderId} {After}");
}

/// <summary>Counts each change once, even if its message is delivered again, because the command has an id.</summary>
[RollBackOnCancellation]
internal sealed class CountStepHandler(IShopStorage storage) : IRequestHandler<CountStep>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(CountStep request, CancellationToken cancellationToken)
    {
        await storage.UpdateStatisticsAsync(request, cancellationToken);
        return CatgaResult.Success();
    }
}
