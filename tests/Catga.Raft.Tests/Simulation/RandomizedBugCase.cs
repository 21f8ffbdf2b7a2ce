namespace Catga.Raft.Tests.Simulation;

/// <summary>A bug that random seeds expose, with the fault profile that exposes it best.</summary>
/// <param name="Bug">The bug.</param>
/// <param name="Profile">The fault profile.</param>
/// <param name="WithinSeeds">The maximum number of seeds within which it must be detected.</param>
internal sealed record RandomizedBugCase(InjectedBug Bug, FaultProfile Profile, int WithinSeeds)
{
    /// <summary>The first seed. A bug that few seeds show starts shortly before one of them, to save time.</summary>
    public int FirstSeed { get; init; } = 1;

    /// <summary>Creates the replicated state; null for the simulator's default.</summary>
    public Func<ICounterStateMachine>? NewState { get; init; }

    /// <summary>Tries one seed after the other.</summary>
    /// <returns>The first seed that exposed the bug, and the violation; null if no seed did.</returns>
    public (int Seed, string Failure)? Catch()
    {
        for (int seed = FirstSeed; seed < FirstSeed + WithinSeeds; seed++)
        {
            SimulatedCluster history = new(seed, SimulationOptions.NodesFor(seed), Profile, Bug, newState: NewState);

            // A lack of progress only suggests the bug. A safety violation proves it.
            string? failure = history.FirstFailure(TimeSpan.FromSeconds(30));
            if (failure?.StartsWith("Progress", StringComparison.Ordinal) == false)
                return (seed, failure.Split('\n')[0]);
        }

        return null;
    }

    public override string ToString() => Bug.Name;
}
