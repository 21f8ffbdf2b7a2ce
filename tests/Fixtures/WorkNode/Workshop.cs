using Catga;
using Catga.EntityFrameworkCore;
using Catga.Messaging;
using Catga.Service;
using Catga.Store;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace WorkNode;

internal static class Workshop
{
    /// <summary>Sets the service up on PostgreSQL, SQLite or MariaDB, whichever the connection string suits.</summary>
    internal static IServiceCollection AddWorkshop(this IServiceCollection services, string connection) =>
        services.AddWorkshop(options => _ = connection.StartsWith("Host=", StringComparison.Ordinal)
            ? options.UseNpgsql(connection)
            : connection.StartsWith("Data Source=", StringComparison.Ordinal) ? options.UseSqlite(connection)
            : options.UseMySql(connection, new MariaDbServerVersion("10.11")));

    /// <summary>Sets the service up on a database, or on the replicated store if there is none.</summary>
    internal static IServiceCollection AddWorkshop(
        this IServiceCollection services, Action<DbContextOptionsBuilder>? database)
    {
        services.AddCatga().AddScoped<Tenant>().AddScoped<Work>().AddContextHook<TenantHook>();
        return database is null
            ? services.AddScoped<IEffects, StoredEffects>().WithReplicatedStore()
            : services.AddScoped<IEffects, DatabaseEffects>().AddDbContext<WorkContext>(database)
                .WithDatabase<WorkContext>();
    }
}

internal sealed class Tenant
{
    internal string? Name { get; set; }
}

internal sealed class TenantHook(Tenant tenant) : IContextHook
{
    public void Write(IDictionary<string, string> headers)
    {
        if (tenant.Name is { } name)
            headers["x-tenant"] = name;
    }

    public void Restore(IReadOnlyDictionary<string, string> headers) =>
        tenant.Name = headers.GetValueOrDefault("x-tenant");
}

/// <summary>What a handler has done, where and when. Doing the same twice gives two entries.</summary>
internal sealed record Effect(Guid Id, string Text, string Replica, long Began, long Ended);

internal interface IEffects
{
    void Add(Effect effect);

    Task<Effect[]> ReadAsync();
}

internal sealed class StoredEffects(IStoreTransaction transaction, IReplicatedStore store) : IEffects
{
    public void Add(Effect effect) => transaction.Put($"effects/{effect.Id}", effect);

    public async Task<Effect[]> ReadAsync() =>
        [
            .. (await store.ReadAsync()).GetValueOrThrow().Scan<Effect>("effects/", int.MaxValue)
            .Select(entry => entry.Value),
        ];
}

internal sealed class DatabaseEffects(WorkContext context) : IEffects
{
    public void Add(Effect effect) => context.Add(effect);

    public Task<Effect[]> ReadAsync() => context.Set<Effect>().AsNoTracking().ToArrayAsync();
}

internal sealed class WorkContext(DbContextOptions<WorkContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.UseCatga().Entity<Effect>();
}
