using OrderSystem.Orders;

namespace OrderSystem.Statistics;

/// <summary>The statistics of the orders in one lane.</summary>
/// <param name="Revenue">The total of all orders that were not cancelled.</param>
/// <param name="ByStatus">The number of orders with each status.</param>
internal sealed record LaneFigures(decimal Revenue, IReadOnlyDictionary<OrderStatus, int> ByStatus)
{
    public static LaneFigures None { get; } =
        new(0, Enum.GetValues<OrderStatus>().ToDictionary(status => status, _ => 0));

    /// <summary>Returns the statistics after a change of an order.</summary>
    public LaneFigures After(CountStep step)
    {
        Dictionary<OrderStatus, int> byStatus = new(ByStatus);
        byStatus[step.After]++;
        if (step.Before is { } before)
            byStatus[before]--;
        return new LaneFigures(Revenue + step.Revenue, byStatus);
    }
}
