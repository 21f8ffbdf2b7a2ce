using System.Collections;
using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace OrderSystem.Demo;

/// <summary>Pauses, wakes and replaces the process of a node, on Linux and macOS.</summary>
internal static partial class NodeProcess
{
    private const int TerminateSignal = 15;
    private const nint DefaultHandler = 0;

    private static readonly int StopSignal = OperatingSystem.IsLinux() ? 19 : 17;
    private static readonly int ContinueSignal = OperatingSystem.IsLinux() ? 18 : 19;

    /// <summary>Freezes this process, and returns when the time is over or another node has woken it.</summary>
    public static void Pause(int seconds)
    {
        // A frozen process cannot wake itself, so a shell does it. The shell waits for input that never comes, because
        // such a wait needs no further process, and ends if this process is killed.
        string wait = $"read -r -t {seconds}; kill -CONT {Environment.ProcessId} 2>/dev/null";
        ProcessStartInfo shell = new("bash", ["-c", wait]) { UseShellExecute = false, RedirectStandardInput = true };
        using Process timer = Process.Start(shell)!;
        _ = Raise(StopSignal);

        // If the pause has ended early, its timer must not end the next pause, or start the node after a stop.
        timer.Kill();
        timer.WaitForExit();
    }

    /// <summary>Ends the pause of another node, or starts it if it is stopped.</summary>
    /// <returns>Whether there is such a process on this machine.</returns>
    public static bool Wake(int processId) => processId > 0 && SendSignal(processId, ContinueSignal) == 0;

    /// <summary>
    /// Restarts this process in place, as abruptly as a crash. The process keeps its id, so the script that started the
    /// node can still stop it.
    /// </summary>
    /// <param name="variable">A variable of the environment that changes.</param>
    /// <param name="value">Its new value.</param>
    public static void Replace(string variable, string value)
    {
        IEnumerable<string> others = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .Where(each => (string)each.Key != variable)
            .Select(each => $"{each.Key}={each.Value}");
        _ = Execute(Environment.ProcessPath!, [.. ReadCommand(), null], [.. others, $"{variable}={value}", null]);
        throw new Win32Exception();
    }

    /// <summary>Restores the default SIGTERM handler, which ends this process before any other code runs.</summary>
    public static void EndAtOnceWhenTold() => _ = SetHandler(TerminateSignal, DefaultHandler);

    private static string[] ReadCommand() => File.Exists("/proc/self/cmdline")
        ? File.ReadAllText("/proc/self/cmdline")[..^1].Split('\0')
        : [Environment.ProcessPath!, .. Environment.GetCommandLineArgs()];

    [LibraryImport("libc", EntryPoint = "execve", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Execute(string path, string?[] arguments, string?[] environment);

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int SendSignal(int processId, int signal);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetHandler(int signal, nint handler);

    // The signal goes to the calling thread, so that thread doesn't continue until the pause is over.
    [LibraryImport("libc", EntryPoint = "raise")]
    private static partial int Raise(int signal);
}
