using Catga;
using Microsoft.EntityFrameworkCore;
using OrderSystem.Orders;
using OrderSystem.Statistics;

namespace OrderSystem.Storage;

/// <summary>Keeps the shop's data in a database. Catga saves the context when a handler succeeds.</summary>
internal sealed class DatabaseStorage(ShopContext context) : IShopStorage
{
    public async ValueTask<CatgaResult<Order>> FindOrderAsync(string id, CancellationToken cancellationToken) =>
        await context.Orders.AsNoTracking().SingleOrDefaultAsync(row => row.Id == id, cancellationToken) is { } found
            ? found.ToOrder()
            : CatgaError.NotFound($"order {id}");

    public async ValueTask<IReadOnlyList<Order>> ListOrdersAsync(
        string customerId, CancellationToken cancellationToken) =>
        await context.Orders.AsNoTracking()
            .Where(row => row.CustomerId == customerId)
            .OrderBy(row => row.Number)
            .Select(row => row.ToOrder())
            .ToListAsync(cancellationToken);

    public async ValueTask<int> CountOrdersAsync(string customerId, CancellationToken cancellationToken) =>
        await context.Orders.CountAsync(row => row.CustomerId == customerId, cancellationToken);

    public void AddOrder(Order order) => context.Orders.Add(OrderRow.Of(order));

    public async ValueTask<CatgaResult<Order>> ChangeOrderAsync(
        string id, Func<Order, CatgaResult<Order>> step, CancellationToken cancellationToken)
    {
        // If another command changes the status in between, the update finds no row, and the step is tried again.
        while (true)
        {
            if (!(await FindOrderAsync(id, cancellationToken)).TryGetValue(out Order? before, out CatgaError? error)
                || !step(before).TryGetValue(out Order? after, out error))
            {
                return error;
            }

            int updated = await context.Orders
                .Where(row => row.Id == id && row.Status == before.Status)
                .ExecuteUpdateAsync(update => update.SetProperty(row => row.Status, after.Status), cancellationToken);
            if (updated == 1)
                return after;
        }
    }

    public async ValueTask<CatgaResult<int>> RemoveCancelledOrdersAsync(CancellationToken cancellationToken) =>
        await context.Orders.Where(row => row.Status == OrderStatus.Cancelled).ExecuteDeleteAsync(cancellationToken);

    public async ValueTask<IReadOnlyList<LaneFigures>> ReadStatisticsAsync(CancellationToken cancellationToken) =>
        await context.Lanes.AsNoTracking().Select(row => row.ToFigures()).ToListAsync(cancellationToken);

    public async ValueTask UpdateStatisticsAsync(CountStep step, CancellationToken cancellationToken)
    {
        // The database adds the change itself, because events of one lane can be handled concurrently after a crash.
        LaneRow change = LaneRow.Of(OrderEvents.LaneOf(step.OrderId), LaneFigures.None.After(step));
        int updated = await context.Lanes.Where(row => row.Lane == change.Lane).ExecuteUpdateAsync(
            update => update
                .SetProperty(row => row.Revenue, row => row.Revenue + change.Revenue)
                .SetProperty(row => row.Pending, row => row.Pending + change.Pending)
                .SetProperty(row => row.Paid, row => row.Paid + change.Paid)
                .SetProperty(row => row.Shipped, row => row.Shipped + change.Shipped)
                .SetProperty(row => row.Cancelled, row => row.Cancelled + change.Cancelled),
            cancellationToken);
        if (updated == 0)
            context.Lanes.Add(change);
    }
}
