using System.Diagnostics;

namespace TestRunner;

/// <summary>A whole run: it installs servers, builds, runs the tests and prints the summary.</summary>
internal sealed class TestRun(Selection selection)
{
    private static readonly string Reports = Path.Combine("artifacts", "test-reports");

    private readonly StageTimes _stages = new();

    private bool IsFirstTier => selection.Suite == Suite.FirstTier;

    /// <summary>Runs the selected tests, and returns the exit code.</summary>
    internal async Task<int> RunAsync()
    {
        if (Directory.Exists(Reports))
            Directory.Delete(Reports, recursive: true);
        Directory.CreateDirectory(Reports);

        if (await PrepareAsync() is { } problem)
        {
            Console.WriteLine(problem);
        }
        else
        {
            if (IsFirstTier)
                Environment.SetEnvironmentVariable("CATGA_SDK_ONLY", "true");
            await new TestSchedule(selection, Reports, _stages).RunAsync();
            if (IsFirstTier)
                Console.WriteLine("This was the first tier. CONTRIBUTING.md describes the tests with real servers.");
            _stages.Print();
        }

        return Summary.Write(Reports, SkipPolicy.For(IsFirstTier), Console.Out);
    }

    /// <summary>Returns why the tests cannot run, or null if they can.</summary>
    private async Task<string?> PrepareAsync()
    {
        if (selection.Projects.FirstOrDefault(project => !File.Exists(project.ProjectFile)) is { } unknown)
        {
            IEnumerable<string> names = TestProject.FindAll().Select(project => project.Name);
            return $"There is no test project {unknown.Name}. Use one of these: {string.Join(", ", names)}";
        }

        // The analyzers take half of the build time. Editors and CI run them.
        if (!SkipPolicy.IsContinuousIntegration)
            Environment.SetEnvironmentVariable("SkipAnalyzers", "true");

        // The installation mostly waits for the network and the disk, so it runs beside the build.
        _stages.Begin("Restore and build");
        Task installation = InstallServersAsync();
        bool isBuilt = await (selection.Suite == Suite.All
            ? Builds.BuildAsync("Catga.sln")
            : Builds.BuildAsync(selection.Projects, Reports));
        await installation;
        if (!isBuilt)
            return "The build failed.";

        if (!SkipPolicy.IsContinuousIntegration || selection.Suite != Suite.All)
            return null;

        _stages.Begin("Linters");
        return await RunScriptAsync("eng/lint") ? null : "eng/lint failed.";
    }

    private async Task InstallServersAsync()
    {
        bool canInstall = Environment.IsPrivilegedProcess && File.Exists("/usr/bin/apt-get");
        if (!IsFirstTier && canInstall && !await RunScriptAsync("eng/install", "servers"))
            Console.WriteLine("eng/install servers failed, so some tests will be skipped.");
    }

    private static Task<bool> RunScriptAsync(params string[] command) =>
        Programs.RunAsync(new ProcessStartInfo("bash", command));
}
