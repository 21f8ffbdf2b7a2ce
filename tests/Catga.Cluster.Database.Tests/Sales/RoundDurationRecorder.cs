using System.Collections.Concurrent;
using System.Diagnostics;

namespace Catga.Cluster.Database.Tests.Sales;

/// <summary>Collects how long something has taken in each round.</summary>
internal sealed class RoundDurationRecorder
{
    private readonly ConcurrentQueue<double> _seconds = [];

    public void AddSince(long start) => _seconds.Enqueue(Stopwatch.GetElapsedTime(start).TotalSeconds);

    public void AssertAllWithin(TimeSpan limit, string what) => Assert.True(
        _seconds.Max() <= limit.TotalSeconds, $"{what} took {this}, and the limit is {limit.TotalSeconds} s.");

    public override string ToString()
    {
        double[] all = [.. _seconds.Order()];
        if (all.Length == 0)
            return "(not measured)";

        double median = (all[(all.Length - 1) / 2] + all[all.Length / 2]) / 2;
        return $"{median:0.00} s (median of {all.Length}), at most {all[^1]:0.00} s";
    }
}
