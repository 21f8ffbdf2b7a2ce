using System.Diagnostics;
using System.Text.Json;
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
    Console.WriteLine(
        JsonSerializer.Serialize(await new QueueRun(address, LoadSettings.Read(options)).RunAsync(queue)));
    return;
}

LoadSettings settings = LoadSettings.Read(args);
var comparison = Comparison.Read(args);
string folder = Directory.CreateTempSubdirectory("catga-jobs-").FullName;
try
{
    await using PostgresServer server = await PostgresServer.StartAsync(folder);
    List<Measurement> measurements = [];
    List<(string Name, QueueFigures Figures)> queues = [];
    for (int round = 1; round <= settings.Rounds; round++)
    {
        foreach (string library in settings.Libraries)
        {
            measurements.Add(await MeasureAsync<Measurement>("library", library, await server.CreateDatabaseAsync()));
            await Console.Error.WriteLineAsync($"round {round}: {measurements[^1]}");
        }

        foreach (string each in settings.Queues)
        {
            queues.Add((each, await MeasureAsync<QueueFigures>("queue", each, await server.CreateDatabaseAsync())));
            await Console.Error.WriteLineAsync($"round {round}: {queues[^1]}");
        }
    }

    if (measurements.Count > 0)
        JobTable.Write(Console.Out, settings, comparison, measurements);
    QueueTable.Write(Console.Out, comparison, queues.ToLookup(each => each.Name, each => each.Figures));
}
finally
{
    Directory.Delete(folder, recursive: true);
}

async Task<T> MeasureAsync<T>(string kind, string library, string database)
{
    using DelayingProxy proxy = new(comparison.Latency);
    using Process process = Process.Start(new ProcessStartInfo(
        Environment.ProcessPath!,
        ["exec", comparison.ProgramOf(library), kind, library, proxy.Lead(database), .. args])
    {
        UseShellExecute = false,
        RedirectStandardOutput = true,
    })!;

    // Some libraries write to the console, whatever the level of their log.
    string? measured = null;
    while (measured is null && await process.StandardOutput.ReadLineAsync() is { } line)
        measured = line.StartsWith('{') ? line : null;

    // A library that has not finished its jobs would continue with them.
    process.Kill();
    await process.WaitForExitAsync();
    return measured is not null
        ? JsonSerializer.Deserialize<T>(measured)!
        : throw new InvalidOperationException($"The process for {library} has ended without a result.");
}
