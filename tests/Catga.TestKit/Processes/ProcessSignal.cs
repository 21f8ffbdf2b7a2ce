using System.Runtime.InteropServices;

namespace Catga.TestKit.Processes;

/// <summary>Signals to processes whose ids are known, or their equivalents on Windows.</summary>
public static partial class ProcessSignal
{
    private const int Kill = 9;
    private const int Term = 15;
    private static readonly int Continue = OperatingSystem.IsMacOS() ? 19 : 18;
    private static readonly int Stop = OperatingSystem.IsMacOS() ? 17 : 19;

    /// <summary>Kills a process immediately, so that it cannot send or write anything more.</summary>
    public static void SendKill(int processId)
    {
        if (OperatingSystem.IsWindows())
            WindowsProcessSignals.Kill(processId);
        else
            Send(processId, Kill);
    }

    /// <summary>Asks a process to end. On Windows, <see cref="ChildProcess"/> must have started it.</summary>
    public static void SendTerminate(int processId)
    {
        if (OperatingSystem.IsWindows())
            WindowsProcessSignals.SendBreak(processId);
        else
            Send(processId, Term);
    }

    /// <summary>Freezes a process, and returns when all its threads have stopped.</summary>
    public static void SendStop(int processId)
    {
        if (OperatingSystem.IsWindows())
            WindowsProcessSignals.Suspend(processId);
        else
            Send(processId, Stop);
        ProcessSuspensionWaiter.Await(processId);
    }

    /// <summary>Resumes a frozen process.</summary>
    public static void SendContinue(int processId)
    {
        if (OperatingSystem.IsWindows())
            WindowsProcessSignals.Resume(processId);
        else
            Send(processId, Continue);
    }

    private static void Send(int processId, int signal)
    {
        if (SendSignal(processId, signal) != 0)
        {
            throw new InvalidOperationException(
                $"Signal {signal} to process {processId}: error {Marshal.GetLastPInvokeError()}.");
        }
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int SendSignal(int processId, int signal);
}
