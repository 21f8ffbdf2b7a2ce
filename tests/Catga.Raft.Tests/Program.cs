using Catga.Raft.Tests.Processes.Harness;
using Catga.Raft.Tests.Simulation;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

namespace Catga.Raft.Tests;

/// <summary>Runs the tests or, on request, a counter node or any number of simulations (see eng/simulate).</summary>
internal static class Program
{
    public static async Task<int> Main(string[] args) => args switch
    {
        ["simulate", .. string[] options] => SimulationBatchRunner.Start(options),
        [CounterNodeLauncher.Verb, .. string[] options] => CounterNodeLauncher.Run(options),
        _ when args.Contains("--server") || args.Contains("--internal-msbuild-node") =>
            await TestPlatformTestFramework.RunAsync(args, SelfRegisteredExtensions.AddSelfRegisteredExtensions),
        _ => await ConsoleRunner.Run(args),
    };
}
