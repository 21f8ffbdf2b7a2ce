using System.Diagnostics;
using TestRunner.Reporting;

namespace TestRunner;

/// <summary>One process that runs some tests of a project.</summary>
/// <param name="Project">The built project.</param>
/// <param name="Phase">Distinguishes the files of this run from those of the project's other runs.</param>
/// <param name="Options">The options for xUnit.</param>
internal sealed record ProjectRun(TestProject Project, string Phase, string[] Options)
{
    // A test that hangs must not hold up the whole run.
    private static readonly TimeSpan MaxDuration = TimeSpan.FromMinutes(25);

    /// <summary>Additional environment variables.</summary>
    internal (string Name, string Value)[] Variables { get; init; } = [];

    /// <summary>Whether the tests compute, and measure no time.</summary>
    internal bool IsBusy { get; init; }

    /// <summary>Whether no other run may overlap with this one.</summary>
    internal bool IsAlone { get; init; }

    /// <summary>Chooses the moments at which the process is suspended, or null if it never is.</summary>
    internal int? SuspensionSeed { get; init; }

    /// <summary>Runs the tests, writes their report and log to a folder, and prints their totals.</summary>
    /// <returns>Whether no test has failed.</returns>
    internal async Task<bool> RunAsync(string reports)
    {
        string name = Path.Combine(reports, $"{Project.Name}.{Phase}");
        long started = Stopwatch.GetTimestamp();
        TimeSpan? processorTime = null;
        int exitCode = await Programs.RunAsync(
            Describe("-reporter", "quiet", "-noAutoReporters", "-longRunning", "300", "-result-xml", $"{name}.xml"),
            $"{name}.log",
            process => Task.WhenAll(MeasureAsync(process), SuspendAsync(process), LimitAsync(process)));

        if (TestReport.Read($"{name}.xml") is not { } report || (exitCode != 0 && report.Failed == 0))
        {
            string problem = $"{Project.Name} ended with exit code {exitCode} and without a complete report.";
            await File.WriteAllLinesAsync($"{name}.died", [problem]);
            Print([.. File.ReadLines($"{name}.log").TakeLast(100), problem]);
            return false;
        }

        if (report.Passed + report.Failed + report.Skipped > 0)
        {
            Print([
                .. report.Failed > 0 ? File.ReadLines($"{name}.log").TakeLast(300) : [],
                $"  {Project.Name,-32} {report.Passed,4} passed, {report.Failed} failed, {report.Skipped} skipped, "
                    + $"in {ProcessorTime.Describe(Stopwatch.GetElapsedTime(started), processorTime)} ({Phase})",
            ]);
        }

        return report.Failed == 0;

        async Task MeasureAsync(Process process) => processorTime = await ProcessorTime.FollowAsync(process);
    }

    /// <summary>Lists the classes whose tests this run selects, or returns null if the project cannot list them.</summary>
    internal async Task<string[]?> ListClassesAsync(string reports)
    {
        string log = Path.Combine(reports, $"{Project.Name}.{Phase}.classes");
        return await Programs.RunAsync(Describe("-list", "classes"), log, _ => Task.CompletedTask) == 0
            ? [.. File.ReadLines(log).Select(line => line.Trim()).Where(IsClassName)]
            : null;
    }

    // One call keeps the lines together while other projects print too.
    private static void Print(string[] lines) => Console.WriteLine(string.Join(Environment.NewLine, lines));

    // Benchmarks take as long as they need.
    private async Task LimitAsync(Process process)
    {
        if (Phase == Suite.Benchmarks.Name || await process.EndsWithinAsync(MaxDuration))
            return;

        Print([$"{Project.Name} has not ended within {MaxDuration}. Its log names the tests that are still running."]);
        process.Kill(entireProcessTree: true);
    }

    private Task SuspendAsync(Process process) => SuspensionSeed is { } seed
        ? Suspensions.RepeatAsync(process, new Random($"{Project.Name}.{Phase}".Aggregate(seed, (hash, each) => (hash * 31) + each)))
        : Task.CompletedTask;

    private bool IsClassName(string line) => line.StartsWith($"{Project.Name}.", StringComparison.Ordinal);

    private ProcessStartInfo Describe(params string[] arguments)
    {
        // xUnit sees the trait of a single row of a theory only with -preEnumerateTheories.
        ProcessStartInfo start = Programs.DotNet(
            ["exec", Project.AssemblyFile, "-noLogo", "-noColor", "-preEnumerateTheories", .. arguments, .. Options]);
        start.Environment["PATH"] = $"{Path.GetFullPath("artifacts/kubernetes/bin")}{Path.PathSeparator}{start.Environment["PATH"]}";
        foreach ((string name, string value) in Variables)
            start.Environment[name] = value;

        // Most methods run too rarely for optimized code to pay off. The value is hexadecimal, and means 4,096 calls.
        if (IsBusy)
            start.Environment["DOTNET_TC_CallCountThreshold"] = "1000";
        return start;
    }
}
