using Catga.Forward.Load;
using Catga.Forward.Load.Node;
using Catga.Forward.Load.Reporting;
using Catga.Raft.Load.Reporting;

// This program is both the benchmark runner and each of the nodes.
if (args is ["node", ..])
{
    await using WebApplication node = NodeProgram.Build(args[1..]);
    await node.RunAsync();
    return;
}

LoadSettings settings = LoadSettings.Read(args);
string folder = Directory.CreateTempSubdirectory("catga-forward-load-").FullName;
try
{
    await using LoadedCluster own =
        await LoadedCluster.StartAsync(typeof(LoadedCluster).Assembly.Location, folder, CancellationToken.None);
    await using LoadedCluster? other = settings.OtherBuild is { } program
        ? await LoadedCluster.StartAsync(program, folder, CancellationToken.None)
        : null;
    Console.WriteLine("The leader's heap with a full reply cache:");
    Console.WriteLine($"- This build: {await own.MeasureHeapMegabytesAsync(CancellationToken.None):0.0} MB");
    if (other is not null)
        Console.WriteLine($"- The other build: {await other.MeasureHeapMegabytesAsync(CancellationToken.None):0.0} MB");
    Console.WriteLine();
    ILookup<LoadedCluster, Measurement> rounds =
        await Rounds.RunAsync(other is null ? [own] : [own, other], settings, CancellationToken.None);
    LoadTable.Write(Console.Out, rounds[own]);
    Console.WriteLine($"Requests to the leader for all commands to the owner: {own.LeaderRequestsForOwner}");
    if (other is not null)
        LoadTable.WriteComparison(Console.Out, rounds[own], rounds[other]);
}
finally
{
    Directory.Delete(folder, recursive: true);
}
