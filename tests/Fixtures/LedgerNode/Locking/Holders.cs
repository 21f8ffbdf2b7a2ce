using System.Diagnostics;
using Catga.Cluster;
using Microsoft.Extensions.Configuration;

namespace LedgerNode.Locking;

/// <summary>The ways in which this node uses locks.</summary>
internal sealed class Holders(IClusterCoordinator cluster, Diary diary, IConfiguration configuration)
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    public async Task SeedAsync()
    {
        await using DistributedLock? held = await cluster.Locks.TryAcquireAsync(
            "seed", TimeSpan.FromSeconds(configuration.GetValue("SeedSeconds", 30)));
        diary.Write(held is { IsValid: true } ? "held" : "refused", "seed");
    }

    /// <summary>Takes a lock for ever, and runs a loop that blocks under it.</summary>
    public async Task HoldAsync(string name, TimeSpan busy)
    {
        DistributedLock held = (await cluster.Locks.TryAcquireAsync(name, Long))!;
        diary.Write("held", name, held.FencingToken.Value);
        held.Lost.Register(() => diary.Write("lost", name));
        if (busy > TimeSpan.Zero)
        {
            Blocking.Loop(busy, CancellationToken.None);
            diary.Write(held.IsValid ? "kept" : "lost", name);
        }
    }

    /// <summary>Takes one lock again and again, each time for longer than a change of leader takes.</summary>
    public async Task ContendAsync()
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(20));
        while (await cluster.Locks.TryAcquireAsync("shared", Long) is { } held)
        {
            await using (held)
            {
                // The time is read first, so the lock was valid at that time.
                long start = Stopwatch.GetTimestamp();
                for (long at = start; held.IsValid && Stopwatch.GetElapsedTime(start).TotalSeconds < 3;)
                {
                    diary.Write("valid", "shared", held.FencingToken.Value, at);
                    await timer.WaitForNextTickAsync();
                    at = Stopwatch.GetTimestamp();
                }
            }
        }
    }
}
