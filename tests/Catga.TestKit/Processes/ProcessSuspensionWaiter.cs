using System.Diagnostics;

namespace Catga.TestKit.Processes;

/// <summary>Waits until a process that was sent a stop signal has stopped.</summary>
public static class ProcessSuspensionWaiter
{
    private const char Stopped = 'T';
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    /// <summary>Returns when no thread of a process runs any more.</summary>
    /// <remarks>
    /// Signals are asynchronous. One thread receives the signal, and the others run until shortly after that. So a
    /// "frozen" follower could still accept a write and respond to it.
    /// </remarks>
    public static void Await(int processId)
    {
        // Only Linux exposes the threads of another process.
        if (!OperatingSystem.IsLinux())
            return;

        // Check twice, because a listed thread may have started another one before it stopped. Once all listed threads
        // have stopped, no new one can start.
        long start = Stopwatch.GetTimestamp();
        SpinWait spin = default;
        while (!HasStopped(processId) || !HasStopped(processId))
        {
            if (Stopwatch.GetElapsedTime(start) > Deadline)
                throw new TimeoutException($"Process {processId} does not stop.");
            spin.SpinOnce();
        }
    }

    private static bool HasStopped(int processId) => Array.TrueForAll(
        Directory.GetDirectories($"/proc/{processId}/task"), thread => StateOf(thread) is Stopped or null);

    /// <summary>The letter of a thread's state; null when it has ended meanwhile.</summary>
    private static char? StateOf(string thread)
    {
        try
        {
            // The name before the state is in parentheses, and can itself contain parentheses.
            string line = File.ReadAllText($"{thread}/stat");
            return line[line.LastIndexOf(')') + 2];
        }
        catch (IOException)
        {
            return null;
        }
    }
}
