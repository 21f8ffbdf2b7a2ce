using System.ComponentModel.DataAnnotations;
using OrderSystem.Orders;
using OrderSystem.Statistics;

namespace OrderSystem.Storage;

/// <summary>The statistics of one lane in the database.</summary>
/// <remarks>
/// During a failover, two nodes can update a lane at the same time. One of them then fails the concurrency check, and
/// the outbox delivers its event again.
/// </remarks>
internal sealed record LaneRow(
    [property: Key] string Lane,
    decimal Revenue,
    [property: ConcurrencyCheck] int Pending,
    [property: ConcurrencyCheck] int Paid,
    [property: ConcurrencyCheck] int Shipped,
    [property: ConcurrencyCheck] int Cancelled)
{
    public static LaneRow Of(string lane, LaneFigures figures) => new(
        lane,
        figures.Revenue,
        figures.ByStatus[OrderStatus.Pending],
        figures.ByStatus[OrderStatus.Paid],
        figures.ByStatus[OrderStatus.Shipped],
        figures.ByStatus[OrderStatus.Cancelled]);

    public LaneFigures ToFigures() => new(Revenue, new Dictionary<OrderStatus, int>
    {
        [OrderStatus.Pending] = Pending,
        [OrderStatus.Paid] = Paid,
        [OrderStatus.Shipped] = Shipped,
        [OrderStatus.Cancelled] = Cancelled,
    });
}
