using Catga;
using Catga.EntityFrameworkCore;
using Catga.Store;
using Microsoft.EntityFrameworkCore;

namespace Agenda;

/// <summary>Where the notes are. A command that takes effect twice leaves two of them.</summary>
internal interface INotes
{
    void Add(string text);

    ValueTask<CatgaResult<Unit>> CheckFenceAsync(FencingToken token, CancellationToken cancellationToken);

    Task<CatgaResult<string[]>> ReadAsync(CancellationToken cancellationToken);
}

internal sealed class DatabaseNotes(AgendaContext database) : INotes
{
    public void Add(string text) => database.Notes.Add(new Note { Text = text });

    public ValueTask<CatgaResult<Unit>> CheckFenceAsync(FencingToken token, CancellationToken cancellationToken) =>
        database.CheckFenceAsync("notes", token, cancellationToken);

    public async Task<CatgaResult<string[]>> ReadAsync(CancellationToken cancellationToken) =>
        await database.Notes.Select(note => note.Text).ToArrayAsync(cancellationToken);
}

internal sealed class StoreNotes(IStoreTransaction transaction, IReplicatedStore store) : INotes
{
    private const string Prefix = "note/";

    public void Add(string text) => transaction.Put($"{Prefix}{Guid.CreateVersion7()}", text);

    public ValueTask<CatgaResult<Unit>> CheckFenceAsync(FencingToken token, CancellationToken cancellationToken) =>
        new(transaction.CheckFence("notes", token));

    public async Task<CatgaResult<string[]>> ReadAsync(CancellationToken cancellationToken)
    {
        CatgaResult<IStoreReader> read = await store.ReadAsync(ReadConsistency.Linearizable, cancellationToken);
        return read.Error is { } error
            ? error
            : read.Value.Scan<string>(Prefix, max: 100_000).Select(note => note.Value).ToArray();
    }
}
