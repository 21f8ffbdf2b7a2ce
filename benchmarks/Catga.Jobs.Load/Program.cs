using Catga.Jobs.Load;
using Catga.Jobs.Load.Queues;
using Catga.Outbox.Load;
using Shared;

// "library <name> <connection>" and "queue <name> <connection>" measure one case, and write a line of JSON. Otherwise,
// the program starts a database, runs itself for each case, and writes the tables.
if (args is ["library", string name, string connection, .. string[] rest])
{
    await new LibraryRun(name, connection, LoadSettings.Read(rest), Console.Out).RunAsync();
    return;
}

if (args is ["queue", string queue, string address, .. string[] options])
{
    QueueRun run = new(address, LoadSettings.Read(options));
    await PeerProcess.ServeAsync(_ => run.RunAsync(queue));
    return;
}

LoadSettings settings = LoadSettings.Read(args);
var comparison = Comparison.Read(args);
string folder = Directory.CreateTempSubdirectory("catga-jobs-").FullName;
try
{
    await using PostgresServer server = await PostgresServer.StartAsync(folder, settings.Fsync);
    await using MariaDbServer mariaDb = new(folder);
    List<Measurement> measurements = [];
    List<(string Name, QueueFigures Figures)> queues = await Alternation.RunAsync<QueueFigures>(
        settings.Queues.Where(QueueRun.TakesTurns),
        async library => new(
            "queue",
            library,
            await (library == QueueRun.OnMariaDb ? mariaDb.StartAsync() : CreateDatabaseAsync()),
            args),
        loads: [""],
        settings.Turns);
    for (int round = 1; round <= settings.Rounds; round++)
    {
        foreach (string library in settings.Libraries)
        {
            measurements.Add(await MeasureAsync<Measurement>("library", library, await server.CreateDatabaseAsync()));
            await Console.Error.WriteLineAsync($"round {round}: {measurements[^1]}");
        }

        foreach (string each in settings.Queues.Where(each => !QueueRun.TakesTurns(each)))
        {
            queues.Add((each, await MeasureAsync<QueueFigures>("queue", each, await server.CreateDatabaseAsync())));
            await Console.Error.WriteLineAsync($"round {round}: {queues[^1]}");
        }
    }

    if (measurements.Count > 0)
        JobTable.Write(Console.Out, settings, comparison, measurements);
    QueueTable.Write(Console.Out, comparison, queues.ToLookup(each => each.Name, each => each.Figures));

    async Task<string> CreateDatabaseAsync() =>
        await server.CreateDatabaseAsync() + (settings.Prepare ? ";Max Auto Prepare=20" : "");
}
finally
{
    Directory.Delete(folder, recursive: true);
}

async Task<T> MeasureAsync<T>(string kind, string library, string database)
{
    await using PeerProcess process = new(kind, library, database, args);
    return await process.MeasureAsync<T>();
}
