using System.Diagnostics;
using System.Text;

namespace Catga.Package.Tests;

/// <summary>Runs the dotnet command, or a program that it built.</summary>
internal static class DotNetCli
{
    // A script with many builds can take any time. Only a long period without output shows that it hangs.
    private static readonly TimeSpan LongestSilence = TimeSpan.FromMinutes(10);

    /// <summary>Runs a command of the SDK. If the command fails, the test fails and shows its output.</summary>
    internal static async Task<string> RunAsync(
        string folder, IReadOnlyDictionary<string, string> environment, params string[] arguments)
    {
        (int exitCode, string output) = await StartAsync("dotnet", folder, environment, arguments);
        Assert.True(exitCode == 0, $"dotnet {string.Join(' ', arguments)} ended with {exitCode}:\n{output}");
        return output;
    }

    /// <summary>Runs a program. If the program fails, the test fails.</summary>
    internal static async Task<string> RunProgramAsync(string path, params string[] arguments)
    {
        (int exitCode, string output) = await StartAsync(
            path, Path.GetDirectoryName(path)!, new Dictionary<string, string>(StringComparer.Ordinal), arguments);
        Assert.True(exitCode == 0, $"{path} ended with {exitCode}:\n{output}");
        return output;
    }

    /// <summary>Runs lines in a shell, as if they were pasted: a line that fails does not stop the others.</summary>
    internal static async Task<string> RunShellAsync(
        string folder, IReadOnlyDictionary<string, string> environment, string lines) =>
        (await StartAsync("bash", folder, environment, ["-c", lines])).Output;

    private static async Task<(int ExitCode, string Output)> StartAsync(
        string program, string folder, IReadOnlyDictionary<string, string> environment, string[] arguments)
    {
        ProcessStartInfo start = new(program, arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        LeaveTheTestRunBehind(start.Environment);
        foreach ((string name, string value) in environment)
            start.Environment[name] = value;

        using Process process = Process.Start(start)!;
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(
            TestContext.Current.CancellationToken);
        limit.CancelAfter(LongestSilence);
        Task<string[]> output =
            Task.WhenAll(ReadAsync(process.StandardOutput, limit), ReadAsync(process.StandardError, limit));
        try
        {
            await process.WaitForExitAsync(limit.Token);
            return (process.ExitCode, string.Concat(await output.WaitAsync(limit.Token)));
        }
        catch (OperationCanceledException late)
        {
            // A process that has detached from the process tree can keep the pipes open.
            process.Kill(entireProcessTree: true);
            string said = string.Concat(await output.WaitAsync(TimeSpan.FromSeconds(30), CancellationToken.None));
            throw new TimeoutException($"{program} {string.Join(' ', arguments)} has not ended:\n{said}", late);
        }
    }

    private static async Task<string> ReadAsync(StreamReader output, CancellationTokenSource limit)
    {
        StringBuilder text = new();
        char[] part = new char[4096];
        while (await output.ReadAsync(part, CancellationToken.None) is > 0 and var length)
        {
            text.Append(part, 0, length);
            limit.CancelAfter(LongestSilence);
        }

        return text.ToString();
    }

    // Remove the settings of this test run from the environment, and do not leave build nodes running.
    internal static void LeaveTheTestRunBehind(IDictionary<string, string?> environment)
    {
        string[] inherited =
            [.. environment.Keys.Where(name => name.StartsWith("MSBUILD", StringComparison.OrdinalIgnoreCase))];
        foreach (string name in inherited)
            environment.Remove(name);
        environment["MSBUILDDISABLENODEREUSE"] = "1";
        environment["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1";
        environment["DOTNET_NOLOGO"] = "1";
    }
}
