namespace TestRunner;

/// <summary>Runs the selected tests in stages, so that busy tests do not starve those that measure time.</summary>
internal sealed class TestSchedule(Selection selection, string reports, StageTimes stages)
{
    // A node that gets no processor for a second looks dead to the others. Elections mostly wait, and a test with
    // processes uses about one core.
    private const int MaxParallelElections = 4;
    private const int MaxParallelRealTimeRuns = 2;
    private const int ClassesPerElectionRun = 6;

    // The sample programs run one after the other, so several processes share them.
    private const int ProgramShards = 2;
    private const string ProgramTest = "*.A_program_passes";

    private int _plannedRuns;

    private bool IsFirstTier => selection.Suite == Suite.FirstTier;

    // A filter would add to the filters of each part, so a run with your own options is not split.
    private bool HasOwnOptions => selection is { Suite: Suite.Selected, Options: not [] };

    internal async Task RunAsync()
    {
        // The tests beyond the first tier often wait for a server, so it takes more of them to use two cores.
        stages.Begin("Tests that run in parallel");
        Task<ProjectRun[][]> elections = Task.WhenAll(ProjectsWith("Elections").Select(SplitElectionsAsync));
        await RunAsync(selection.Projects.SelectMany(PlanParallelRuns), concurrencyLimit: IsFirstTier ? 3 : 5);

        stages.Begin("Tests that wait for elections");
        await RunAsync((await elections).SelectMany(runs => runs), MaxParallelElections);

        stages.Begin("Tests with processes in real time");
        await RunAsync(
            ProjectsWith("RealTime").Select(project =>
                Plan(project, "real-time", "-trait", "Kind=RealTime", "-trait-", "Kind=Alone", "-parallelMode", "none")),
            MaxParallelRealTimeRuns);
        await RunAsync(
            ProjectsWith("Alone").Select(project => Plan(project, "alone", "-trait", "Kind=Alone", "-parallelMode", "none")),
            concurrencyLimit: 1);
    }

    private Task RunAsync(IEnumerable<ProjectRun> runs, int concurrencyLimit) => Parallel.ForEachAsync(
        runs.Where(_ => selection.Shard.Includes(_plannedRuns++)).ToArray(),
        new ParallelOptions { MaxDegreeOfParallelism = concurrencyLimit },
        (run, _) => new ValueTask(run.RunAsync(reports)));

    private IEnumerable<TestProject> ProjectsWith(string kind) =>
        selection.Projects.Where(project => project.HasTestsOfKind(kind));

    // The further combinations of databases, editions and engines belong to eng/faults, unless you select them.
    private ProjectRun Plan(TestProject project, string phase, params string[] options) => new(
        project,
        phase,
        ["-reporter", "quiet", .. options, .. HasOwnOptions ? [] : (string[])["-trait-", "Suite=Combinations"], .. selection.Options]);

    private ProjectRun[] PlanParallelRuns(TestProject project)
    {
        ProjectRun whole = Plan(project, "parallel", "-trait-", "Kind=Elections", "-trait-", "Kind=RealTime");
        if (IsFirstTier || HasOwnOptions)
            return [whole];

        // These projects compute for minutes. With xUnit's default of one class per core, the jobs would finish last.
        ProjectRun optimized = whole with { OptimizesHotCode = true };
        return project.Name switch
        {
            "Catga.Architecture.Tests" => [optimized],
            "Catga.Jobs.Tests" => [optimized with { Options = [.. whole.Options, "-maxThreads", "4"] }],
            "Catga.Compatibility.Tests" =>
            [
                optimized with { Options = [.. whole.Options, "-method-", ProgramTest] },
                .. Enumerable.Range(1, ProgramShards).Select(number => optimized with
                {
                    Phase = $"programs-{number}",
                    Options = [.. whole.Options, "-method", ProgramTest],
                    ProgramShard = $"{number}/{ProgramShards}",
                }),
            ],
            _ => [whole],
        };
    }

    private async Task<ProjectRun[]> SplitElectionsAsync(TestProject project)
    {
        ProjectRun whole = Plan(project, "elections", "-trait", "Kind=Elections", "-parallelMode", "none");

        // If the classes cannot be listed, the whole run reports the cause.
        if (HasOwnOptions || await whole.ListClassesAsync(reports) is not { } classes)
            return [whole];

        // Neighboring classes tend to be equally slow, so they go to different groups.
        int groups = (classes.Length + ClassesPerElectionRun - 1) / ClassesPerElectionRun;
        return
        [
            .. classes.Index().GroupBy(each => each.Index % groups, each => each.Item).Select(group => whole with
            {
                Phase = $"elections-{group.Key + 1}",
                Options = [.. whole.Options, .. group.SelectMany(name => new[] { "-class", name })],
            }),
        ];
    }
}
