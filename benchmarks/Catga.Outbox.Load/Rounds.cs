using System.Diagnostics;
using System.Text.Json;
using Catga.Outbox.Load.Reporting;
using Shared;

namespace Catga.Outbox.Load;

/// <summary>Measures the libraries in turns, each in a process and a database of its own.</summary>
/// <param name="settings">What is measured.</param>
/// <param name="server">The database server that all of them use.</param>
/// <param name="arguments">The arguments of this program, which the processes get too.</param>
/// <param name="progress">Gets a line for each process.</param>
internal sealed class Rounds(LoadSettings settings, PostgresServer server, string[] arguments, TextWriter progress)
{
    public async Task<IReadOnlyList<Measurement>> RunAsync()
    {
        List<Measurement> measurements = [];
        for (int round = 1; round <= settings.Rounds; round++)
        {
            foreach (string library in settings.Libraries)
            {
                foreach (bool hasKeys in settings.Keys)
                {
                    await progress.WriteLineAsync($"round {round}: {library}{(hasKeys ? " with keys" : "")}");
                    measurements.AddRange(await RunAsync(library, hasKeys));
                }
            }
        }

        return measurements;
    }

    private async Task<IReadOnlyList<Measurement>> RunAsync(string library, bool hasKeys)
    {
        var comparison = Comparison.Read(arguments);
        using DelayingProxy proxy = new(comparison.Latency);
        ProcessStartInfo start = new(Environment.ProcessPath!)
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            ArgumentList = { "exec", comparison.ProgramOf(library), "library", library },
        };
        start.ArgumentList.Add(proxy.Lead(await server.CreateDatabaseAsync()));
        foreach (string each in arguments.Where(each => !each.StartsWith("--keys=", StringComparison.Ordinal)))
            start.ArgumentList.Add(each);
        start.ArgumentList.Add($"--keys={hasKeys}");

        using Process process = Process.Start(start)!;
        List<Measurement> measurements = [];
        while (await process.StandardOutput.ReadLineAsync() is { } line)
        {
            // Some libraries write to the console, whatever the level of their log.
            if (line.StartsWith('{'))
                measurements.Add(JsonSerializer.Deserialize<Measurement>(line)!);
        }

        await process.WaitForExitAsync();
        return process.ExitCode == 0
            ? measurements
            : throw new InvalidOperationException($"The process for {library} has ended with {process.ExitCode}.");
    }
}
