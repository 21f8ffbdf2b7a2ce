using System.ComponentModel.DataAnnotations;
using OrderSystem.Orders;
using OrderSystem.Statistics;

namespace OrderSystem.Storage;

/// <summary>The statistics of one lane in the database.</summary>
internal sealed record LaneRow(
    [property: Key] string Lane, decimal Revenue, int Pending, int Paid, int Shipped, int Cancelled)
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
