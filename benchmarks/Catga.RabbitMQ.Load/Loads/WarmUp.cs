using System.Diagnostics;
using System.Runtime;

namespace Catga.RabbitMQ.Load.Loads;

/// <summary>Uses both services until the JIT compiler has nothing more to do.</summary>
/// <remarks>
/// Under full load, the compiler gets so little time on a small machine that it works for minutes, and a measurement
/// would compare amounts of code. So the load pauses again and again.
/// </remarks>
internal static class WarmUp
{
    private const int Writers = 16;
    private const int FewMethods = 30;

    private static readonly TimeSpan Round = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Places orders that the other service receives at the same time.</summary>
    /// <param name="load">Places the orders.</param>
    /// <param name="receiving">Waits for the other service.</param>
    /// <param name="longest">How long this may take.</param>
    public static async Task RunAsync(SendingLoad load, ReceivingLoad receiving, TimeSpan longest)
    {
        long start = Stopwatch.GetTimestamp();
        long before;
        do
        {
            before = JitInfo.GetCompiledMethodCount();
            await load.PlaceAsync(Writers, Round);
            await receiving.RunAsync();
            await Task.Delay(Pause);
        }
        while (JitInfo.GetCompiledMethodCount() - before > FewMethods && Stopwatch.GetElapsedTime(start) < longest);
    }
}
