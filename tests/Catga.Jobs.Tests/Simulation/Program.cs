using System.Diagnostics;
using Catga.Jobs.Tests.Simulation.Keys;
using Catga.Jobs.Tests.Simulation.Memory;
using Catga.Jobs.Tests.Simulation.Owners;
using Catga.Jobs.Tests.Simulation.Scenarios;
using Catga.Jobs.Tests.Simulation.Worlds;
using Microsoft.Extensions.Configuration;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

namespace Catga.Jobs.Tests.Simulation;

/// <summary>Runs the tests, or a simulation with the requested number of seeds (see eng/simulate).</summary>
internal static class Program
{
    public static async Task<int> Main(string[] args) => args switch
    {
        ["simulate", .. string[] options] => await OnOneThreadAsync(options),
        _ when args.Contains("--server") || args.Contains("--internal-msbuild-node") =>
            await TestPlatformTestFramework.RunAsync(args, SelfRegisteredExtensions.AddSelfRegisteredExtensions),
        _ => await ConsoleRunner.Run(args),
    };

    // With one thread in the pool, the tasks of the product run in the same order each time.
    private static Task<int> OnOneThreadAsync(string[] options)
    {
        AppContext.SetSwitch("Microsoft.Extensions.DependencyInjection.DisableDynamicEngine", isEnabled: true);
        return ThreadPool.SetMinThreads(1, 1) && ThreadPool.SetMaxThreads(1, 1)
            ? Task.Run(() => SimulateAsync(new ConfigurationBuilder().AddCommandLine(options).Build()))
            : throw new InvalidOperationException("The thread pool cannot be limited to one thread.");
    }

    private static async Task<int> SimulateAsync(IConfiguration options)
    {
        int? only = options.GetValue<int?>("seed");
        (int first, int count) = only is null ? (options.GetValue("from", 1), options.GetValue("seeds", 300)) : (only.Value, 1);
        (long start, int done, int failures) = (Stopwatch.GetTimestamp(), 0, 0);
        (string subject, int refused) = (options["subject"] ?? "work", 0);
        (SimulationCoverageStatistics<KeyOwnerCoverageCounter> ofOwners, SimulationCoverageStatistics<JobSimulationCoverageCounter> ofWork) = (new(), new());
        for (; done < count && failures < options.GetValue("failures", 20); done++)
        {
            SimulationContext world = new(first + (done * options.GetValue("step", 1)));
            if (subject == "keys")
            {
                KeyedTaskScenario keys = new(world);
                await keys.RunAsync();
                refused += keys.Refused;
            }
            else if (subject == "owners")
            {
                await new KeyOwnerScenario(world, ofOwners).RunAsync();
            }
            else
            {
                await using InMemoryDeployment deployment = new(world);
                await new JobSimulationScenario(world, deployment, ofWork).RunAsync();
                ofWork.AddIf(deployment.ImmediateClaims > 0, JobSimulationCoverageCounter.ImmediateClaims);
                ofWork.AddIf(deployment.DirectEvents > 0, JobSimulationCoverageCounter.DirectEvents);
            }

            if (only is not null || (world.Violation is not null && failures == 0))
                Console.WriteLine(world.History);
            if (world.Violation is null)
                continue;

            failures++;
            Console.WriteLine($"eng/simulate {subject} --seed {world.Seed}: {world.Violation}");
        }

        if (only is null)
            Console.WriteLine($"{done} seeds, {failures} with a violation, {Stopwatch.GetElapsedTime(start).TotalSeconds:0} s");
        if (only is null && subject == "keys")
            Console.WriteLine($"{refused} commits of former holders were refused");
        if (only is null && subject != "keys")
            Console.WriteLine(subject == "owners" ? ofOwners : ofWork);
        return failures == 0 ? 0 : 1;
    }
}
