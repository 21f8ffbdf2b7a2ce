using Catga;
using Catga.Store;
using OrderSystem.Orders;

namespace OrderSystem.Storage;

/// <summary>
/// Reads and writes orders in the store. Each order has an entry, and a second one in a list of its customer.
/// </summary>
internal static class StoredOrders
{
    private const string Orders = "orders/";
    private const string Customers = "customers/";
    private const int Page = 1_000;

    // All ids that this program creates are shorter. The store would throw an exception for a very long key.
    private const int LongestId = 64;

    /// <summary>Finds an order.</summary>
    public static CatgaResult<Order> Find(this IStoreReader store, string id) =>
        id.Length is >= 1 and <= LongestId && store.TryGet(KeyOf(id), out Order? order)
            ? order!
            : CatgaError.NotFound($"order {id}");

    /// <summary>Finds the orders of a customer, oldest first. The list may be empty.</summary>
    public static IReadOnlyList<Order> OfCustomer(this IStoreReader store, string customerId) =>
    [
        // An entry of the list is written once, so its version shows the order in which the orders were placed, without
        // any clock.
        .. store.IdsOfCustomer(customerId)
            .OrderBy(entry => entry.Version)
            .Select(entry => store.Get<Order>(KeyOf(entry.Value))!),
    ];

    /// <summary>Finds the ids of a customer's orders, in any order.</summary>
    public static IReadOnlyList<StoreEntry<string>> IdsOfCustomer(this IStoreReader store, string customerId) =>
        [.. store.ScanAll<string>(PrefixOf(customerId))];

    /// <summary>Finds all orders, oldest first.</summary>
    public static IEnumerable<Order> AllOrders(this IStoreReader store) => store.ScanAll<string>(Customers)
        .OrderBy(entry => entry.Version)
        .Select(entry => store.Get<Order>(KeyOf(entry.Value))!);

    /// <summary>Adds a new order.</summary>
    public static void Add(this IStoreTransaction store, Order order)
    {
        store.Put(KeyOf(order.Id), order);
        store.Put(PrefixOf(order.CustomerId) + order.Id, order.Id);
    }

    /// <summary>Changes an order. No other change can happen in between.</summary>
    /// <param name="store">The transaction.</param>
    /// <param name="id">The id of the order.</param>
    /// <param name="step">Returns the changed order, or an error if the change is not allowed.</param>
    public static CatgaResult<Order> Change(
        this IStoreTransaction store, string id, Func<Order, CatgaResult<Order>> step)
    {
        if (!store.Find(id).TryGetValue(out Order? order, out CatgaError? missing))
            return missing;

        CatgaResult<Order> changed = step(order);
        if (changed.TryGetValue(out Order? after, out _))
            store.Put(KeyOf(id), after);
        return changed;
    }

    /// <summary>Finds the ids of all cancelled orders. This reads every order.</summary>
    public static IEnumerable<string> FindCancelled(this IStoreReader store) =>
        from entry in store.ScanAll<Order>(Orders)
        where entry.Value.Status is OrderStatus.Cancelled
        select entry.Value.Id;

    /// <summary>Removes orders.</summary>
    /// <returns>The number of removed orders.</returns>
    public static int Remove(this IStoreTransaction store, IEnumerable<string> ids)
    {
        int removed = 0;
        foreach (string id in ids)
        {
            if (store.Get<Order>(KeyOf(id)) is not { } order)
                continue;
            store.Delete(KeyOf(id));
            store.Delete(PrefixOf(order.CustomerId) + id);
            removed++;
        }

        return removed;
    }

    private static IEnumerable<StoreEntry<T>> ScanAll<T>(this IStoreReader store, string prefix)
    {
        IReadOnlyList<StoreEntry<T>> page = [];
        do
        {
            page = store.Scan<T>(prefix, Page, after: page.Count > 0 ? page[^1].Key : null);
            foreach (StoreEntry<T> entry in page)
                yield return entry;
        }
        while (page.Count == Page);
    }

    private static string KeyOf(string orderId) => Orders + orderId;

    // The id is escaped. Otherwise, the orders of customer "a/b" would also belong to customer "a".
    private static string PrefixOf(string customerId) => $"{Customers}{Uri.EscapeDataString(customerId)}/";
}
