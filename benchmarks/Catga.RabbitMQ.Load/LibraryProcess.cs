using System.Diagnostics;
using System.Text.Json;
using Catga.RabbitMQ.Load.Reporting;

namespace Catga.RabbitMQ.Load;

/// <summary>The process in which <see cref="LibraryRun"/> runs the loads of one library.</summary>
/// <param name="library">The name of the library.</param>
/// <param name="arguments">The database, the broker, and the options of the command line.</param>
internal sealed class LibraryProcess(string library, string[] arguments) : IDisposable
{
    private readonly Process _process = Process.Start(new ProcessStartInfo(
        Environment.ProcessPath!, ["exec", typeof(LibraryProcess).Assembly.Location, "library", library, .. arguments])
    {
        UseShellExecute = false,
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
    })!;

    public string Library => library;

    /// <summary>Runs one load. The first one waits for the warm-up.</summary>
    /// <param name="writers">How many writers place orders; zero to receive the messages of these orders.</param>
    /// <param name="cancellationToken">Cancelled when the run is interrupted.</param>
    public async Task<Measurement> MeasureAsync(int writers, CancellationToken cancellationToken)
    {
        await _process.StandardInput.WriteLineAsync($"{writers}");
        while (await _process.StandardOutput.ReadLineAsync(cancellationToken) is { } line)
        {
            // Some libraries write to the console, whatever the level of their log.
            if (line.StartsWith('{'))
                return JsonSerializer.Deserialize<Measurement>(line)! with { Library = library };
        }

        throw new InvalidOperationException($"The process for {library} has ended.");
    }

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }
}
