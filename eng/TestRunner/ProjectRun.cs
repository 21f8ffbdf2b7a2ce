using System.Diagnostics;

namespace TestRunner;

/// <summary>One process that runs some tests of a project.</summary>
/// <param name="Project">The built project.</param>
/// <param name="Phase">Distinguishes the files of this run from those of the project's other runs.</param>
/// <param name="Options">The options for xUnit.</param>
internal sealed record ProjectRun(TestProject Project, string Phase, string[] Options)
{
    /// <summary>The part of the sample programs to run, such as <c>2/3</c>, or null for all.</summary>
    internal string? ProgramShard { get; init; }

    /// <summary>Whether the run is long enough to benefit from optimizing its most frequently called methods.</summary>
    internal bool OptimizesHotCode { get; init; }

    /// <summary>Runs the tests, writes their report and log to a folder, and prints their totals.</summary>
    internal async Task RunAsync(string reports)
    {
        string name = Path.Combine(reports, $"{Project.Name}.{Phase}");
        long started = Stopwatch.GetTimestamp();
        int exitCode = await Programs.RunAsync(Describe("-noAutoReporters", "-result-xml", $"{name}.xml"), $"{name}.log");

        if (TestReport.Read($"{name}.xml") is not { } report || (exitCode != 0 && report.Failed == 0))
        {
            string problem = $"{Project.Name} ended with exit code {exitCode} and without a complete report.";
            await File.WriteAllLinesAsync($"{name}.died", [problem]);
            Print([.. File.ReadLines($"{name}.log").TakeLast(100), problem]);
        }
        else if (report.Passed + report.Failed + report.Skipped > 0)
        {
            Print([
                .. report.Failed > 0 ? File.ReadLines($"{name}.log").TakeLast(300) : [],
                $"  {Project.Name,-32} {report.Passed,4} passed, {report.Failed} failed, {report.Skipped} skipped, "
                    + $"in {(int)Stopwatch.GetElapsedTime(started).TotalSeconds} s ({Phase})",
            ]);
        }
    }

    /// <summary>Lists the classes whose tests this run selects, or returns null if the project cannot list them.</summary>
    internal async Task<string[]?> ListClassesAsync(string reports)
    {
        string log = Path.Combine(reports, $"{Project.Name}.{Phase}.classes");
        return await Programs.RunAsync(Describe("-list", "classes"), log) == 0
            ? [.. File.ReadLines(log).Select(line => line.Trim()).Where(IsClassName)]
            : null;
    }

    // One call keeps the lines together while other projects print too.
    private static void Print(string[] lines) => Console.WriteLine(string.Join(Environment.NewLine, lines));

    private bool IsClassName(string line) => line.StartsWith($"{Project.Name}.", StringComparison.Ordinal);

    private ProcessStartInfo Describe(params string[] arguments)
    {
        // xUnit sees the trait of a single row of a theory only with -preEnumerateTheories.
        ProcessStartInfo start = Programs.DotNet(
            ["exec", Project.AssemblyFile, "-noLogo", "-noColor", "-preEnumerateTheories", .. arguments, .. Options]);

        // Most runs end before optimized code would pay off. The values are hexadecimal: 4,096 calls, and 17 minutes.
        if (OptimizesHotCode)
            start.Environment["DOTNET_TC_CallCountThreshold"] = "1000";
        else
            start.Environment["DOTNET_TC_CallCountingDelayMs"] = "100000";
        if (ProgramShard is not null)
            start.Environment["CATGA_SHARD"] = ProgramShard;
        return start;
    }
}
