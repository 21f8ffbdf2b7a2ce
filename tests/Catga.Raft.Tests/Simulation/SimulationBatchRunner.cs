using System.Diagnostics;
using System.Globalization;

namespace Catga.Raft.Tests.Simulation;

/// <summary>Runs many deterministic simulations in parallel, or one with its full transcript.</summary>
internal static class SimulationBatchRunner
{
    /// <summary>Runs the simulations that the options select.</summary>
    /// <returns>The exit code: 0 without violations, 1 for a violation, and 2 for invalid options.</returns>
    public static int Start(string[] arguments)
    {
        try
        {
            SimulationOptions options = SimulationOptions.Parse(arguments);
            return options switch
            {
                { HasPlantedBugs: true } => CatchAll(options),
                { Seed: { } seed } => Replay(options, seed),
                _ => RunAll(options),
            };
        }
        catch (FormatException wrong)
        {
            Console.Error.WriteLine($"{wrong.Message}\n{SimulationOptions.Usage}");
            return 2;
        }
    }

    private static int CatchAll(SimulationOptions options)
    {
        Console.WriteLine("| planted bug | caught with | seen as |\n|---|---|---|");
        string[] rows = new string[InjectedBugs.All.Count];
        Parallel.For(0, rows.Length, new ParallelOptions { MaxDegreeOfParallelism = options.Jobs }, i =>
        {
            RandomizedBugCase planted = InjectedBugs.All[i];
            rows[i] = planted.Catch() is { } caught
                ? $"| {planted} | seed {caught.Seed} of {planted.Profile} | {caught.Failure} |"
                : $"| {planted} | nothing, in {planted.WithinSeeds} seeds of {planted.Profile} | |";
        });
        foreach (string row in rows)
            Console.WriteLine(row);
        foreach (ScriptedBugCase planted in ScriptedBugCases.All)
            Console.WriteLine($"| {planted} | a directed history | {planted.Planted() ?? "nothing"} |");
        return rows.Any(row => row.EndsWith("| |", StringComparison.Ordinal)) ? 1 : 0;
    }

    private static int Replay(SimulationOptions options, int seed)
    {
        int nodes = options.Nodes ?? SimulationOptions.NodesFor(seed);
        SimulatedCluster history = new(seed, nodes, options.Profiles[0], withTranscript: true, newState: options.NewState);
        string? failure = history.FirstFailure(options.Duration);
        Console.Write(history.Story);
        Console.WriteLine(failure ?? $"All promises were kept: {history}.");
        return failure is null ? 0 : 1;
    }

    private static int RunAll(SimulationOptions options)
    {
        Console.WriteLine("profile     histories  simulated h   wall s   leaderships   commits  repeats  files in use  violations");
        Tally total = new("all");
        long started = Stopwatch.GetTimestamp();
        foreach (FaultProfile profile in options.Profiles)
        {
            Tally tally = new(profile.Name);
            long profileStarted = Stopwatch.GetTimestamp();
            Parallel.For(
                1, options.Seeds + 1, new ParallelOptions { MaxDegreeOfParallelism = options.Jobs },
                seed => RunOne(options, profile, seed, tally));
            Console.WriteLine(tally.Row(Stopwatch.GetElapsedTime(profileStarted)));
            total.Add(tally);
        }

        if (options.Profiles.Count > 1)
            Console.WriteLine(total.Row(Stopwatch.GetElapsedTime(started)));
        foreach (string violation in total.Violations)
            Console.WriteLine($"\n{violation}");
        return total.Violations.Count == 0 ? 0 : 1;
    }

    private static void RunOne(SimulationOptions options, FaultProfile profile, int seed, Tally tally)
    {
        int nodes = options.Nodes ?? SimulationOptions.NodesFor(seed);
        SimulatedCluster history = new(seed, nodes, profile, newState: options.NewState);
        string? failure = FailureOf(history, options.Duration);
        tally.Add(history, failure is null
            ? null
            : $"{history}: {failure}\n  {history.ReplayCommand(options.Duration)}");
    }

    // An exception of the simulator in one history must not hide the results of the others.
    private static string? FailureOf(SimulatedCluster history, TimeSpan duration)
    {
        try
        {
            return history.FirstFailure(duration);
        }
        catch (Exception unexpected)
        {
            return $"Unexpected: {unexpected}";
        }
    }

    /// <summary>The results of all simulations with one profile.</summary>
    private sealed class Tally(string name)
    {
        private readonly Lock _lock = new();
        private TimeSpan _simulated;
        private int _histories;
        private long _leaderships;
        private long _commits;
        private long _repeats;
        private long _sharingViolations;

        public List<string> Violations { get; } = [];

        public void Add(SimulatedCluster history, string? violation)
        {
            lock (_lock)
            {
                _histories++;
                _simulated += history.Schedule.Now;
                _leaderships += history.InvariantChecker.Leaders;
                _commits += history.InvariantChecker.Committed;
                _repeats += history.InvariantChecker.Repeats;
                _sharingViolations += history.SharingViolations;
                if (violation is not null)
                    Violations.Add(violation);
            }
        }

        public void Add(Tally other)
        {
            _histories += other._histories;
            _simulated += other._simulated;
            _leaderships += other._leaderships;
            _commits += other._commits;
            _repeats += other._repeats;
            _sharingViolations += other._sharingViolations;
            Violations.AddRange(other.Violations);
        }

        public string Row(TimeSpan wall) => string.Create(
            CultureInfo.InvariantCulture,
            $"{name,-11}{_histories,10}{_simulated.TotalHours,13:0.0}{wall.TotalSeconds,9:0.0}{_leaderships,9}{_commits,10}"
            + $"{_repeats,9}{_sharingViolations,14}{Violations.Count,12}");
    }
}
