using Catga.Outbox.Load;
using Catga.Outbox.Load.Reporting;
using Shared;

// "library <name> <connection>" runs the loads of one library, and writes a line of JSON for each. Otherwise, the
// program starts a database, runs itself for each library, and writes the table.
if (args is ["library", string name, string connection, .. string[] rest])
{
    await new LibraryRun(name, connection, LoadSettings.Read(rest), Console.Out).RunAsync();
    return;
}

LoadSettings settings = LoadSettings.Read(args);
string folder = Directory.CreateTempSubdirectory("catga-outbox-").FullName;
try
{
    await using PostgresServer server = await PostgresServer.StartAsync(folder);
    IReadOnlyList<Measurement> measurements = await new Rounds(settings, server, args, Console.Error).RunAsync();
    OutboxTable.Write(Console.Out, Comparison.Read(args), measurements);
}
finally
{
    Directory.Delete(folder, recursive: true);
}
