using System.Globalization;
using Catga.Outbox.Load;
using Catga.Owners.Load;
using Catga.Owners.Load.Cases;
using Catga.Owners.Load.CatgaNode;
using Catga.Owners.Load.Clusters;

// This program is both the benchmark runner and each of Catga's nodes.
if (args is ["node", ..])
{
    await CatgaLibrary.RunNodeAsync(args[1..]);
    return;
}

CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture;
LoadSettings settings = new(args);
if (settings.Logs is { } logs)
    Directory.CreateDirectory(logs);
string folder = Directory.CreateTempSubdirectory("catga-owners-load-").FullName;
try
{
    await using PostgresServer postgres = await PostgresServer.StartAsync(folder);
    foreach (string name in settings.Cases)
    {
        await using ClusterLauncher launcher = new(settings, postgres, folder);
        await (name switch
        {
            "calls" => CallCase.RunAsync(launcher, settings),
            "storm" => StormCase.RunAsync(launcher, settings),
            "hold" => HoldCase.RunAsync(launcher, settings),
            "kill" => KillCase.RunAsync(launcher, settings),
            _ => throw new InvalidOperationException($"There is no case {name}."),
        });
        Console.WriteLine();
    }
}
catch (Exception failure)
{
    // An unhandled exception would end the program without stopping the processes.
    await Console.Error.WriteLineAsync(failure.ToString());
    Environment.ExitCode = 1;
}
finally
{
    Directory.Delete(folder, recursive: true);
}
