using System.Text;
using TestRunner;

// On Windows, the tests and their programs share this console, and write in its code page.
Console.OutputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
Directory.SetCurrentDirectory(TestProject.RepositoryRoot);
Environment.SetEnvironmentVariable("DOTNET_NOLOGO", "1");
Environment.SetEnvironmentVariable("DOTNET_CLI_TELEMETRY_OPTOUT", "1");

// eng/faults has its own schedule, and calls the individual steps through eng/tools/test-runs.sh.
switch (args)
{
    case ["--step", "build", string reports, .. string[] projects]:
        Console.WriteLine("Restore and build:");
        return await Builds.BuildAsync(projects.Select(name => new TestProject(name)), reports) ? 0 : 1;
    case ["--step", "run", string reports, string phase, string project, .. string[] options]:
        await new ProjectRun(new TestProject(project), phase, options).RunAsync(reports);
        return 0;
    case ["--step", "summarize", string reports]:
        return Summary.Write(reports, SkipPolicy.For(isFirstTier: false), Console.Out);
    case ["--help" or "-h"]:
        Console.WriteLine(Selection.Usage);
        return 0;
    case ["--shard", string part, .. string[] rest] when Shard.Parse(part) is { } shard:
        return await new TestRun(Selection.Parse(rest) with { Shard = shard }).RunAsync();
    case var _ when args.Contains("--shard", StringComparer.Ordinal):
        Console.WriteLine("--shard comes first, with a number and a total that is at least as large, such as 2/3.");
        return 2;
    default:
        return await new TestRun(Selection.Parse(args)).RunAsync();
}
