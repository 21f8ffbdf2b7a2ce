using Catga;
using Catga.EntityFrameworkCore;
using Catga.Store;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;

namespace Depot;

/// <summary>Stores the effects in the transaction of their handler.</summary>
internal interface IEffects
{
    void Add(string step, string text);

    Task<int> CountAsync(string step, CancellationToken cancellationToken);

    Task<Effect[]> ReadAsync(CancellationToken cancellationToken);

    ValueTask<CatgaResult<Unit>> CheckFenceAsync(FencingToken token, CancellationToken cancellationToken);
}

internal sealed class DatabaseEffects(DepotContext database, IConfiguration settings) : IEffects
{
    public void Add(string step, string text) =>
        database.Add(new Effect(Guid.NewGuid(), step, text, settings["Program"]));

    public Task<int> CountAsync(string step, CancellationToken cancellationToken) =>
        database.Set<Effect>().CountAsync(effect => effect.Step == step, cancellationToken);

    public Task<Effect[]> ReadAsync(CancellationToken cancellationToken) =>
        database.Set<Effect>().AsNoTracking().ToArrayAsync(cancellationToken);

    public ValueTask<CatgaResult<Unit>> CheckFenceAsync(FencingToken token, CancellationToken cancellationToken) =>
        database.CheckFenceAsync("gate", token, cancellationToken);
}

internal sealed class StoreEffects(IStoreTransaction transaction, IReplicatedStore store, IConfiguration settings)
    : IEffects
{
    private const string Prefix = "effect/";

    public void Add(string step, string text)
    {
        Effect effect = new(Guid.NewGuid(), step, text, settings["Program"]);
        transaction.Put($"{Prefix}{effect.Id}", effect);
    }

    public async Task<int> CountAsync(string step, CancellationToken cancellationToken) =>
        (await ReadAsync(cancellationToken)).Count(effect => effect.Step == step);

    public async Task<Effect[]> ReadAsync(CancellationToken cancellationToken) =>
    [
        .. (await store.ReadAsync(ReadConsistency.Linearizable, cancellationToken)).GetValueOrThrow()
            .Scan<Effect>(Prefix, max: 100_000).Select(entry => entry.Value),
    ];

    public ValueTask<CatgaResult<Unit>> CheckFenceAsync(FencingToken token, CancellationToken cancellationToken) =>
        new(transaction.CheckFence("gate", token));
}
