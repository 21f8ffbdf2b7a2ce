using System.Diagnostics;
using System.Text.Json;
using Catga.Jobs.Load.Libraries;
using Npgsql;

namespace Catga.Jobs.Load;

/// <summary>Measures one library.</summary>
internal sealed class LibraryRun(string name, string connection, LoadSettings settings, TextWriter output)
{
    private const int WarmUp = 1_000;

    private static readonly TimeSpan TimeToStore = TimeSpan.FromSeconds(6);

    private static readonly TimeSpan TimeToSettle = TimeSpan.FromSeconds(5);

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    /// <summary>Writes a line of JSON. After that, the process can be ended at any time.</summary>
    public async Task RunAsync()
    {
        RunRecorder runs = new();
        await using NpgsqlConnection database = new($"{connection};Pooling=false;Command Timeout=300");
        await database.OpenAsync();
        await using IJobLibrary library = name switch
        {
            "catga" or "no-transaction" or "release" => new CatgaJobs(connection, runs, name),
            "quartz" => new QuartzJobs(connection, runs),
            "hangfire" => new HangfireJobs(connection, runs),
            _ => throw new InvalidOperationException($"There is no library {name}."),
        };
        await library.StartAsync();
        (TimeSpan first, TimeSpan last, int count) = await RunJobsAsync(library, database, runs, WarmUp);
        if (count < WarmUp)
        {
            await WriteAsync(new Measurement { Library = name, First = first.TotalMilliseconds });
            return;
        }

        await library.StoreAsync(new JobRows(database, settings.Waiting), Now + TimeSpan.FromDays(1));
        await JobRows.ExecuteAsync(database, "VACUUM ANALYZE");
        (double process, double server) = await MeasureIdleAsync(database);

        (first, last, count) = await RunJobsAsync(library, database, runs, settings.Due);
        await WriteAsync(new Measurement
        {
            Library = name,
            First = first.TotalMilliseconds,
            Last = count < settings.Due ? null : last.TotalSeconds,
            IdleProcess = process,
            IdleServer = server,
            Repeated = runs.Repeated,
        });
    }

    private Task WriteAsync(Measurement measurement) =>
        output.WriteLineAsync(JsonSerializer.Serialize(measurement));

    private async Task<(TimeSpan First, TimeSpan Last, int Count)> RunJobsAsync(
        IJobLibrary library, NpgsqlConnection database, RunRecorder runs, int count)
    {
        // Rounded to a whole second, which is the resolution of schedules.
        DateTimeOffset due = DateTimeOffset.FromUnixTimeSeconds((Now + TimeToStore).ToUnixTimeSeconds());
        await library.StoreAsync(new JobRows(database, count), due);
        if (Now > due)
            throw new InvalidOperationException("Storing the jobs took too long.");
        return await runs.TakeAsync(count, due, TimeSpan.FromSeconds(settings.Limit));
    }

    /// <summary>Returns the processor times of this process and of the server, in milliseconds per second.</summary>
    private async Task<(double Process, double Server)> MeasureIdleAsync(NpgsqlConnection database)
    {
        await Task.Delay(TimeToSettle);
        ServerProcesses server = new(database.ProcessID);
        (TimeSpan process, TimeSpan serverTime) = (Environment.CpuUsage.TotalTime, server.ReadProcessorTime());
        long start = Stopwatch.GetTimestamp();
        await Task.Delay(TimeSpan.FromSeconds(settings.IdleSeconds));
        double seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        return (
            (Environment.CpuUsage.TotalTime - process).TotalMilliseconds / seconds,
            (server.ReadProcessorTime() - serverTime).TotalMilliseconds / seconds);
    }
}
