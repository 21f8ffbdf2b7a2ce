using Catga;
using OrderSystem.Orders;
using OrderSystem.Statistics;

namespace OrderSystem;

/// <summary>
/// Keeps the orders and the statistics, in the replicated store or in a database. Catga commits a handler's changes
/// together with its events and its reply.
/// </summary>
internal interface IShopStorage
{
    /// <summary>Finds an order.</summary>
    ValueTask<CatgaResult<Order>> FindOrderAsync(string id, CancellationToken cancellationToken);

    /// <summary>Finds the orders of a customer, oldest first. The list may be empty.</summary>
    ValueTask<IReadOnlyList<Order>> ListOrdersAsync(string customerId, CancellationToken cancellationToken);

    /// <summary>Counts the orders of a customer.</summary>
    ValueTask<int> CountOrdersAsync(string customerId, CancellationToken cancellationToken);

    /// <summary>Adds a new order.</summary>
    void AddOrder(Order order);

    /// <summary>Changes the status of an order. No other change can happen in between.</summary>
    /// <param name="id">The id of the order.</param>
    /// <param name="step">Returns the changed order, or an error if the change is not allowed.</param>
    /// <param name="cancellationToken">Cancels the change.</param>
    ValueTask<CatgaResult<Order>> ChangeOrderAsync(
        string id, Func<Order, CatgaResult<Order>> step, CancellationToken cancellationToken);

    /// <summary>Removes all cancelled orders, and returns their number. It needs no handler's transaction.</summary>
    ValueTask<CatgaResult<int>> RemoveCancelledOrdersAsync(CancellationToken cancellationToken);

    /// <summary>Reads the statistics of all lanes that have orders.</summary>
    ValueTask<IReadOnlyList<LaneFigures>> ReadStatisticsAsync(CancellationToken cancellationToken);

    /// <summary>Applies a change of an order to the statistics of its lane.</summary>
    ValueTask UpdateStatisticsAsync(CountStep step, CancellationToken cancellationToken);
}
