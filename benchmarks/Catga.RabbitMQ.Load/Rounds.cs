using Catga.Outbox.Load;
using Catga.RabbitMQ.Load.Reporting;

namespace Catga.RabbitMQ.Load;

/// <summary>Measures the libraries in turns, each in a process and a database of its own.</summary>
/// <remarks>The speed of a shared machine changes within a minute, so they take turns after each load.</remarks>
/// <param name="settings">What is measured.</param>
/// <param name="postgres">The database server that all of them use.</param>
/// <param name="broker">The address of the broker that all of them use.</param>
/// <param name="arguments">The arguments of this program, which the processes get too.</param>
/// <param name="progress">Gets a line for each step.</param>
internal sealed class Rounds(
    LoadSettings settings, PostgresServer postgres, Uri broker, string[] arguments, TextWriter progress)
{
    // After a load, its process still compiles, and the servers clean up.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(400);

    public async Task<IReadOnlyList<Measurement>> RunAsync(CancellationToken cancellationToken)
    {
        List<LibraryProcess> processes = [];
        try
        {
            foreach (string library in settings.Libraries)
            {
                await progress.WriteLineAsync($"warming up: {library}");
                processes.Add(new(library, [await postgres.CreateDatabaseAsync(), broker.AbsoluteUri, .. arguments]));

                // This load opens all connections to the database, and does not count.
                await processes[^1].MeasureAsync(settings.Writers.Max(), cancellationToken);
            }

            List<Measurement> measurements = [];
            for (int round = 1; round <= settings.Rounds; round++)
            {
                await progress.WriteLineAsync($"round {round}");
                foreach (int writers in settings.Writers.Append(0))
                {
                    foreach (LibraryProcess process in processes)
                    {
                        await Task.Delay(Pause, cancellationToken);
                        Measurement load = await process.MeasureAsync(writers, cancellationToken);
                        await progress.WriteLineAsync($"  {load.Library}, {writers} writers: {(int)load.Rate}/s");
                        measurements.Add(load);
                    }
                }
            }

            return measurements;
        }
        finally
        {
            processes.ForEach(process => process.Dispose());
        }
    }
}
