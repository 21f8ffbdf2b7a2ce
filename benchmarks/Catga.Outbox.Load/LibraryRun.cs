using Catga.Outbox.Load.Libraries;
using Catga.Outbox.Load.Loads;
using Npgsql;
using Shared;

namespace Catga.Outbox.Load;

/// <summary>Runs all loads on one library.</summary>
internal sealed class LibraryRun(string name, string connection, LoadSettings settings)
{
    private const int WarmUpWriters = 16;

    public async Task RunAsync()
    {
        await CreateOrdersAsync();
        bool hasKeys = settings.Keys[0];
        Deliveries deliveries = new();
        await using IOutboxLibrary library = name switch
        {
            "table" => new OutboxTableOnly(connection, deliveries),
            "catga" or "catga-id" or "release" or "release-id" =>
                new CatgaOutbox(connection, deliveries, hasKeys, name),
            "wolverine" => new WolverineOutbox(connection, deliveries, hasKeys),
            "cap" => new CapOutbox(connection, deliveries, hasKeys),
            _ => throw new InvalidOperationException($"There is no library {name}."),
        };
        await library.StartAsync();
        WriterLoad load = new(library, deliveries, hasKeys);
        await load.RunAsync(writers: 1, TimeSpan.FromMilliseconds(100));

        // A short load would otherwise measure how the pool opens its connections.
        await load.RunAsync(int.Max(WarmUpWriters, settings.Writers.Max()), TimeSpan.FromSeconds(settings.WarmUp));
        await PeerProcess.ServeAsync(writers => writers == "0"
            ? load.RunIdleAsync()
            : load.RunAsync(int.Parse(writers, provider: null), TimeSpan.FromSeconds(settings.Seconds)));
    }

    private async Task CreateOrdersAsync()
    {
        await using NpgsqlConnection database = new(connection);
        await database.OpenAsync();
        await using NpgsqlCommand create = new(
            "CREATE TABLE orders (id bigint PRIMARY KEY, item text NOT NULL, amount integer NOT NULL); "
            + "CREATE TABLE parcels (id bigint PRIMARY KEY)",
            database);
        await create.ExecuteNonQueryAsync();
    }
}
