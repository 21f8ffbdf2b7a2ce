using Catga.Compare.Load.Replicas;
using Catga.Compare.Load.Reporting;

namespace Catga.Compare.Load;

/// <summary>Measures both builds in short, alternating turns, so that machine noise affects them equally.</summary>
/// <remarks>
/// Two processes of one build can differ by a few percent for as long as they run. So each round starts new ones.
/// </remarks>
internal sealed class ComparisonRun(LoadSettings settings, ReplicaLauncher launcher, TextWriter progress)
{
    private const int WarmUpTurns = 2;

    // The runtime compiles the code of each polling loop when it first runs, which for some is after 30 seconds.
    private static readonly TimeSpan IdleWarmUp = TimeSpan.FromSeconds(35);

    public async Task<List<RoundResult>> RunAsync()
    {
        List<RoundResult> results = [];
        for (int round = 1; round <= settings.Rounds; round++)
        {
            foreach (IGrouping<Setup, Workload> setup in settings.Workloads.GroupBy(workload => workload.Setup))
            {
                await progress.WriteLineAsync($"round {round}: {setup.Key}");
                await using ReplicaSet current = await launcher.StartAsync(setup.Key, "current");
                await using ReplicaSet release = await launcher.StartAsync(setup.Key, "release");
                await Task.WhenAll(current.WaitForStartAsync(), release.WaitForStartAsync());
                foreach (Workload workload in setup)
                {
                    results.Add(new(workload, workload switch
                    {
                        { IsIdle: true } => [await IdleAsync(current, release)],
                        { MeasuresRestart: true } => await RestartAsync(workload, current, release),
                        _ => await AlternateAsync(workload, current, release),
                    }));
                }
            }
        }

        return results;
    }

    // Idle processes don't disturb each other, so both builds are measured at once.
    private async Task<Turn> IdleAsync(ReplicaSet current, ReplicaSet release)
    {
        await Task.WhenAll(current.IdleAsync(IdleWarmUp), release.IdleAsync(IdleWarmUp));
        TimeSpan duration = TimeSpan.FromSeconds(settings.IdleSeconds);
        Cost[] costs = await Task.WhenAll(current.IdleAsync(duration), release.IdleAsync(duration));
        return new(costs[0], costs[1]);
    }

    private static async Task<List<Turn>> RestartAsync(Workload workload, ReplicaSet current, ReplicaSet release)
    {
        await current.RunAsync(workload);
        await release.RunAsync(workload);
        return
        [
            new(Current: await current.RestartAsync(), Release: await release.RestartAsync()),
            new(Release: await release.RestartAsync(), Current: await current.RestartAsync()),
        ];
    }

    private async Task<List<Turn>> AlternateAsync(Workload workload, ReplicaSet current, ReplicaSet release)
    {
        List<Turn> turns = [];
        (int warmUp, int measured) = workload.MeasuresHeap ? (0, 1) : (WarmUpTurns, settings.Turns);
        for (int turn = 0; turn < warmUp + measured; turn++)
        {
            // The order changes, because a load can slow down the next.
            turns.Add(turn % 2 == 0
                ? new(Current: await current.RunAsync(workload), Release: await release.RunAsync(workload))
                : new(Release: await release.RunAsync(workload), Current: await current.RunAsync(workload)));
        }

        return turns[warmUp..];
    }
}
