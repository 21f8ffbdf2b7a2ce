using System.Collections.Concurrent;
using System.Data;
using System.Data.Common;
using System.Globalization;
using Catga.Background;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Keeps the transactions of handlers from taking all connections of a pool.</summary>
/// <remarks>
/// A handler can need a second connection, for a context from a factory or for Dapper. If the transactions had all of
/// them, each handler would wait for the others.
/// </remarks>
internal sealed class TransactionLimiter
{
    // The cache is bounded, because a rotating password produces ever new connection strings.
    private const int MaxCacheEntries = 10_000;

    // Catga itself keeps up to three connections open. A busy relay keeps the one that it would borrow anyway.
    internal const int MinSpareConnections = 4;

    private static readonly TimeSpan SlotTimeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, SlotQueue?> _pools = new(StringComparer.Ordinal);

    /// <summary>Gives background work its share of the pool.</summary>
    /// <remarks>The wait for a background connection does not count toward a handler's timeout.</remarks>
    internal static BackgroundConnections LimitBackground(IServiceProvider services) => new(() =>
    {
        int? chosen = services.GetRequiredService<IOptions<EntityFrameworkOptions>>().Value.BackgroundConnections;
        if (chosen is not null)
            return chosen;

        using AsyncServiceScope scope = services.GetRequiredService<ApplicationDatabase>().Open(out DbContext context);
        return FindPoolSize(context) / 2;
    });

    /// <summary>Whether a new transaction would wait too long for a slot.</summary>
    internal bool IsOverloaded(DbContext context) => Find(context)?.IsOverloaded == true;

    /// <summary>Waits for a slot, which the caller releases. Returns null if the transaction needs none.</summary>
    /// <remarks>If no slot frees up, long handlers hold them all. The spare connections then serve others.</remarks>
    internal async ValueTask<SlotQueue?> TakeAsync(DbContext context, CancellationToken cancellationToken) =>
        Find(context) is { } slots && await slots.TakeAsync(SlotTimeout, cancellationToken).ConfigureAwait(false)
            ? slots
            : null;

    private SlotQueue? Find(DbContext context)
    {
        if (!context.IsRelational() || context.Database.GetDbConnection().State == ConnectionState.Open)
            return null;

        string address = context.Database.GetConnectionString() ?? "";
        if (_pools.TryGetValue(address, out SlotQueue? known))
            return known;
        if (_pools.Count >= MaxCacheEntries)
            _pools.Clear();

        return _pools.GetOrAdd(address, FindPoolSize(context) is { } size
            ? new SlotQueue(int.Max((size + 1) / 2, size - int.Max(size / 5, MinSpareConnections)), TimeProvider.System)
            : null);
    }

    internal static int? FindPoolSize(DbContext context)
    {
        if (context.Dialect().UsualPoolSize is not { } usual)
            return null;

        DbConnectionStringBuilder settings = new() { ConnectionString = context.Database.GetConnectionString() };
        string? Read(params string[] names) => settings.Keys.Cast<string>()
            .Where(key => names.Contains(key.Replace(" ", "", StringComparison.Ordinal), StringComparer.Ordinal))
            .Select(key => (string)settings[key]).FirstOrDefault();

        if (bool.TryParse(Read("pooling"), out bool isPooling) && !isPooling)
            return null;
        return int.TryParse(Read("maxpoolsize", "maximumpoolsize"), CultureInfo.InvariantCulture, out int size)
            ? size
            : usual;
    }
}
