using Catga.EntityFrameworkCore;
using Catga.Store;
using Microsoft.EntityFrameworkCore;

namespace EventNode;

/// <summary>Records what the handlers do. Adding the same text twice gives two entries.</summary>
internal interface IEffects
{
    void Add(string text);

    Task<string[]> ReadAsync(CancellationToken cancellationToken);
}

internal sealed class StoredEffects(IStoreTransaction transaction, IReplicatedStore store) : IEffects
{
    public void Add(string text) => transaction.Put($"effects/{Guid.NewGuid()}", text);

    public async Task<string[]> ReadAsync(CancellationToken cancellationToken) =>
    [
        .. (await store.ReadAsync(cancellationToken: cancellationToken)).GetValueOrThrow()
            .Scan<string>("effects/", max: 100_000).Select(entry => entry.Value),
    ];
}

internal sealed class DatabaseEffects(EffectContext context) : IEffects
{
    public void Add(string text) => context.Add(new Effect(Guid.NewGuid(), text));

    public Task<string[]> ReadAsync(CancellationToken cancellationToken) =>
        context.Set<Effect>().Select(effect => effect.Text).ToArrayAsync(cancellationToken);
}

internal sealed record Effect(Guid Id, string Text);

internal sealed class EffectContext(DbContextOptions<EffectContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga().Entity<Effect>();
}
