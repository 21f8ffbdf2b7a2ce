namespace TestRunner;

/// <summary>Runs the selected tests in three phases, so that busy tests do not starve those that measure time.</summary>
internal sealed class TestSchedule(Selection selection, string reports, StageTimes stages)
{
    private const int MaxParallelProjects = 3;

    // A node that gets no processor for a second looks dead to the others. These tests mostly wait.
    private const int MaxParallelElections = 4;
    private const int ClassesPerElectionRun = 6;

    // The sample programs of the CI suite run one after the other, and mostly wait, so several processes share them.
    private const int Shards = 3;

    internal async Task RunAsync()
    {
        stages.Begin("Tests that run in parallel");
        Task<ProjectRun[][]> elections = Task.WhenAll(ProjectsWith("Elections").Select(SplitElectionsAsync));
        await Task.WhenAll(
            RunAsync(OtherShards(), Shards),
            RunAsync(
                selection.Projects.Select(project =>
                    Plan(project, "parallel", "-trait-", "Kind=Elections", "-trait-", "Kind=RealTime")),
                MaxParallelProjects));

        stages.Begin("Tests that wait for elections");
        await RunAsync((await elections).SelectMany(runs => runs), MaxParallelElections);

        stages.Begin("Tests with processes in real time, one at a time");
        await RunAsync(
            ProjectsWith("RealTime").Select(project => Plan(project, "alone", "-trait", "Kind=RealTime", "-parallel", "none")),
            concurrencyLimit: 1);
    }

    private Task RunAsync(IEnumerable<ProjectRun> runs, int concurrencyLimit) => Parallel.ForEachAsync(
        runs,
        new ParallelOptions { MaxDegreeOfParallelism = concurrencyLimit },
        (run, _) => new ValueTask(run.RunAsync(reports)));

    private IEnumerable<TestProject> ProjectsWith(string kind) =>
        selection.Projects.Where(project => project.HasTestsOfKind(kind));

    private ProjectRun Plan(TestProject project, string phase, params string[] options) =>
        new(project, phase, ["-quiet", .. options, .. selection.Options])
        {
            Shard = selection.Suite == Suite.All ? $"1/{Shards}" : null,
        };

    private IEnumerable<ProjectRun> OtherShards() =>
        from shard in Enumerable.Range(2, selection.Suite == Suite.All ? Shards - 1 : 0)
        select Plan(new TestProject("Catga.Compatibility.Tests"), $"shard-{shard}", "-method", "*.A_program_passes_when*")
            with { Shard = $"{shard}/{Shards}" };

    private async Task<ProjectRun[]> SplitElectionsAsync(TestProject project)
    {
        ProjectRun whole = Plan(project, "elections", "-trait", "Kind=Elections", "-parallel", "none");

        // A filter for classes would add to the classes of each group, so a run with your own options is not split. If
        // the classes cannot be listed, the whole run reports the cause.
        bool hasOwnOptions = selection is { Suite: Suite.Selected, Options: not [] };
        if (hasOwnOptions || await whole.ListClassesAsync(reports) is not { } classes)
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
