using Catga.Cluster;
using Catga.Compare.Load.Application;
using Shared;

namespace Catga.Compare.Load.Replicas;

/// <summary>Runs the application, and follows the instructions of a <see cref="ReplicaSet"/>.</summary>
internal static class ReplicaProgram
{
    public static async Task RunAsync(Setup setup, string connection, string[] arguments)
    {
        Tally tally = new();
        await using WebApplication app = await ApplicationHost.StartAsync(setup, connection, tally, arguments);
        IClusterCoordinator? cluster =
            setup is Setup.Cluster or Setup.Store ? app.Services.GetRequiredService<IClusterCoordinator>() : null;
        while (cluster is { Status.LeaderEndpoint: null })
            await Task.Delay(100);

        Operations operations = new(app.Services, tally);
        ProcessMeter meter = new(app.Configuration.GetValue<double>("planted-slowdown"));
        await PeerProcess.ServeAsync(async instruction =>
        {
            await (instruction.Split(' ') switch
            {
                ["prepare", string name] => operations.PrepareAsync(Workload.Find(name)),
                ["run", string name] => operations.RunAsync(Workload.Find(name)),
                ["catch-up"] => operations.CatchUpAsync(),
                _ => Task.CompletedTask,
            });
            return new ReplicaReply(
                cluster is { Status.IsSelf: true },
                instruction == "read" ? meter.Read() : null,
                instruction == "heap" ? GC.GetTotalMemory(forceFullCollection: true) : 0);
        });
    }
}
