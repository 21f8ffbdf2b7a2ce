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

    private readonly ConcurrentDictionary<string, Pool?> _pools = new(StringComparer.Ordinal);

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

    /// <summary>Waits for a slot, which the caller releases. Returns null if the transaction needs none.</summary>
    internal async ValueTask<SemaphoreSlim?> TakeAsync(DbContext context, CancellationToken cancellationToken)
    {
        if (!context.IsRelational() || context.Database.GetDbConnection().State == ConnectionState.Open
            || Find(context) is not { } pool)
        {
            return null;
        }

        // If no slot frees up, long handlers hold them all. The spare connections then serve the other commands.
        for (long seen = -1; seen != pool.TakenCount;)
        {
            seen = pool.TakenCount;
            if (await pool.Slots.WaitAsync(SlotTimeout, cancellationToken).ConfigureAwait(false))
            {
                pool.TakenCount++;
                return pool.Slots;
            }
        }

        return null;
    }

    private Pool? Find(DbContext context)
    {
        string address = context.Database.GetConnectionString() ?? "";
        if (_pools.TryGetValue(address, out Pool? known))
            return known;
        if (_pools.Count >= MaxCacheEntries)
            _pools.Clear();

        return _pools.GetOrAdd(address, FindPoolSize(context) is { } size
            ? new Pool(new SemaphoreSlim(int.Max((size + 1) / 2, size - int.Max(size / 5, MinSpareConnections))))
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

    private sealed record Pool(SemaphoreSlim Slots)
    {
        /// <summary>Changes whenever a slot is taken. The exact number does not matter.</summary>
        internal long TakenCount { get; set; }
    }
}
