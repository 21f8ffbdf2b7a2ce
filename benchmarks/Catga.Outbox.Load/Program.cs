using Catga.Outbox.Load;
using Catga.Outbox.Load.Reporting;
using Shared;

// "library <name> <connection>" runs the turns of one library, and writes a line of JSON for each. Otherwise, the
// program starts a database, runs itself for each library, and writes the table.
if (args is ["library", string name, string connection, .. string[] rest])
{
    await new LibraryRun(name, connection, LoadSettings.Read(rest)).RunAsync();
    return;
}

LoadSettings settings = LoadSettings.Read(args);
string folder = Directory.CreateTempSubdirectory("catga-outbox-").FullName;
try
{
    await using PostgresServer server = await PostgresServer.StartAsync(folder);
    List<Measurement> measurements = [];
    foreach (bool hasKeys in settings.Keys)
    {
        string[] options =
            [.. args.Where(each => !each.StartsWith("--keys=", StringComparison.Ordinal)), $"--keys={hasKeys}"];
        List<(string Name, Measurement Figures)> turns = await Alternation.RunAsync<Measurement>(
            settings.Libraries,
            async library => new("library", library, await server.CreateDatabaseAsync(), options),
            [.. settings.Writers.Select(writers => $"{writers}")],
            settings.Rounds);
        measurements.AddRange(turns.Select(turn => turn.Figures with { Library = turn.Name }));
    }

    OutboxTable.Write(Console.Out, Comparison.Read(args), measurements);
}
finally
{
    Directory.Delete(folder, recursive: true);
}
