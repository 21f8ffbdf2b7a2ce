using Catga.Outbox.Load;
using Catga.RabbitMQ.Load.Reporting;

namespace Catga.RabbitMQ.Load;

/// <summary>Alternates between the libraries, each with a separate process and database.</summary>
/// <remarks>
/// The speed of a shared machine changes within seconds, so the library changes after each load. Catga and the loop are
/// so close that their comparison needs many rounds. The other libraries take part in every fifth one.
/// </remarks>
/// <param name="settings">What is measured.</param>
/// <param name="postgres">The database server that all of them use.</param>
/// <param name="broker">The address of the broker that all of them use.</param>
/// <param name="arguments">The arguments of this program, which the processes get too.</param>
/// <param name="progress">Gets a line for each step.</param>
internal sealed class Rounds(
    LoadSettings settings, PostgresServer postgres, Uri broker, string[] arguments, TextWriter progress)
{
    private const int FullRoundInterval = 5;

    // After a load, its process still compiles, and the servers clean up.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(400);

    public async Task<IReadOnlyList<Measurement>> RunAsync(CancellationToken cancellationToken)
    {
        List<LibraryProcess> processes = [];
        try
        {
            foreach (string library in settings.Libraries)
            {
                await progress.WriteLineAsync($"warming up: {library}", cancellationToken);
                processes.Add(new(library, [await postgres.CreateDatabaseAsync(), broker.AbsoluteUri, .. arguments]));

                // This load opens all connections to the database, and does not count.
                await processes[^1].MeasureAsync(settings.Writers.Max(), cancellationToken);
            }

            List<Measurement> measurements = [];
            for (int round = 1; round <= settings.Rounds; round++)
            {
                await progress.WriteLineAsync($"round {round}", cancellationToken);
                foreach (int writers in settings.Writers.Append(0))
                {
                    foreach (LibraryProcess process in Choose(processes, round))
                    {
                        await Task.Delay(Pause, cancellationToken);
                        Measurement load = await process.MeasureAsync(writers, cancellationToken);
                        await progress.WriteLineAsync(
                            $"  {load.Library}, {writers} writers: {(int)load.Rate}/s", cancellationToken);
                        measurements.Add(load with { Round = round });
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

    /// <summary>Chooses the libraries of a round. The order changes, because a load can slow down the next.</summary>
    private static IEnumerable<LibraryProcess> Choose(List<LibraryProcess> processes, int round)
    {
        IEnumerable<LibraryProcess> chosen =
            processes.Where(process => process.Library is "loop" or "catga" || round % FullRoundInterval == 1);
        return round % 2 == 0 ? chosen.Reverse() : chosen;
    }
}
