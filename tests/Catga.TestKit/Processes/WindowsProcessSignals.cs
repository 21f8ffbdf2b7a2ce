using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Catga.TestKit.Processes;

/// <summary>The equivalents of signals on Windows.</summary>
[SupportedOSPlatform("windows")]
internal static partial class WindowsProcessSignals
{
    private const uint ControlBreak = 1;
    private const int InvalidHandle = 6;
    private const int ExtendedLimitInformation = 9;
    private const uint KillOnJobClose = 0x2000;

    // Reading an output of a process blocks a thread of the pool.
    private const int LeastThreads = 32;

    // A process in its own group ignores Ctrl+C. Windows ends the processes of this job when the tests end.
    private static readonly nint Job = CreateJob();

    /// <summary>Starts a process in its own group, so that <see cref="SendBreak"/> reaches no other process.</summary>
    internal static Process Start(ProcessStartInfo start)
    {
        ThreadPool.GetMinThreads(out int workers, out int completions);
        ThreadPool.SetMinThreads(Math.Max(workers, LeastThreads), completions);

        start.CreateNewProcessGroup = true;
        Process process = Process.Start(start)!;

        // This fails if the process has already ended.
        _ = AssignProcessToJobObject(Job, process.SafeHandle);
        return process;
    }

    internal static void Kill(int processId)
    {
        using Process process = Process.GetProcessById(processId);
        process.Kill();
    }

    /// <summary>Sends Ctrl+Break, which stops a .NET host as SIGTERM does.</summary>
    internal static void SendBreak(int processId)
    {
        if (GenerateConsoleCtrlEvent(ControlBreak, processId))
            return;

        int error = Marshal.GetLastPInvokeError();
        PlatformSkip.SkipWhen(error == InvalidHandle, "Windows can ask a process to stop only if the tests run in a console.");
        throw new Win32Exception(error);
    }

    internal static void Suspend(int processId) => Call(NtSuspendProcess, processId);

    internal static void Resume(int processId) => Call(NtResumeProcess, processId);

    private static void Call(Func<SafeProcessHandle, int> function, int processId)
    {
        using Process process = Process.GetProcessById(processId);
        if (function(process.SafeHandle) is not 0 and int status)
            throw new InvalidOperationException($"{function.Method.Name} of process {processId}: status 0x{status:x8}.");
    }

    private static nint CreateJob()
    {
        // This is JOBOBJECT_EXTENDED_LIMIT_INFORMATION, whose flags follow two 64-bit times.
        byte[] limits = new byte[Environment.Is64BitProcess ? 144 : 112];
        MemoryMarshal.Write(limits.AsSpan(2 * sizeof(long)), KillOnJobClose);
        nint job = CreateJobObjectW(attributes: 0, name: 0);
        return job != 0 && SetInformationJobObject(job, ExtendedLimitInformation, limits, limits.Length)
            ? job
            : throw new Win32Exception(Marshal.GetLastPInvokeError());
    }

    [LibraryImport("kernel32", SetLastError = true)]
    private static partial nint CreateJobObjectW(nint attributes, nint name);

    [LibraryImport("kernel32", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool SetInformationJobObject(nint job, int kind, ReadOnlySpan<byte> information, int length);

    [LibraryImport("kernel32")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool AssignProcessToJobObject(nint job, SafeProcessHandle process);

    [LibraryImport("kernel32", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GenerateConsoleCtrlEvent(uint controlEvent, int processGroupId);

    [LibraryImport("ntdll")]
    private static partial int NtSuspendProcess(SafeProcessHandle process);

    [LibraryImport("ntdll")]
    private static partial int NtResumeProcess(SafeProcessHandle process);
}
