using System.Diagnostics;

namespace Catga.Raft.Load.Http;

/// <summary>Writes to a server as fast as possible. Each writer has one write in flight.</summary>
internal static class WriteLoad
{
    /// <summary>Runs the load, and disposes of the writers.</summary>
    /// <returns>For each writer, the ticks of the stopwatch for each write; negative where it failed.</returns>
    public static async Task<(IReadOnlyList<List<long>> Latencies, TimeSpan Elapsed)> RunAsync(
        IWriter[] writers, TimeSpan duration, CancellationToken cancellationToken)
    {
        long start = Stopwatch.GetTimestamp();
        List<long>[] latencies = await Task.WhenAll(writers.Select(
            each => Task.Run(() => WriteAsync(each, start, duration, cancellationToken), cancellationToken)));
        TimeSpan elapsed = Stopwatch.GetElapsedTime(start);
        foreach (IWriter each in writers)
            each.Dispose();
        return (latencies, elapsed);
    }

    private static async Task<List<long>> WriteAsync(
        IWriter writer, long start, TimeSpan duration, CancellationToken cancellationToken)
    {
        List<long> latencies = [];
        while (Stopwatch.GetElapsedTime(start) < duration)
        {
            long sent = Stopwatch.GetTimestamp();
            latencies.Add(await writer.WriteAsync(cancellationToken) ? Stopwatch.GetTimestamp() - sent : -1);
        }

        return latencies;
    }
}

/// <summary>Sends the same write repeatedly.</summary>
internal interface IWriter : IDisposable
{
    /// <summary>Returns whether the server has confirmed the write.</summary>
    ValueTask<bool> WriteAsync(CancellationToken cancellationToken);
}

/// <summary>Sends a complete HTTP/1.1 request over its own connection.</summary>
internal sealed class HttpWriter(HttpConnection connection, byte[] request) : IWriter
{
    public async ValueTask<bool> WriteAsync(CancellationToken cancellationToken) =>
        await connection.SendAsync(request, cancellationToken) == 200;

    public void Dispose() => connection.Dispose();
}
