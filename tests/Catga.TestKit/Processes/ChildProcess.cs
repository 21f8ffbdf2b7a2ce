using System.Diagnostics;
using System.Text;

namespace Catga.TestKit.Processes;

/// <summary>Starts programs that a test controls with <see cref="ProcessSignal"/>.</summary>
public static class ChildProcess
{
    private const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;

    /// <summary>Starts a program.</summary>
    public static Process Start(ProcessStartInfo start) =>
        OperatingSystem.IsWindows() ? WindowsProcessSignals.Start(start) : Process.Start(start)!;

    /// <summary>Starts a program, and appends its output and its errors to a file.</summary>
    /// <param name="start">The program. Its arguments must be in <see cref="ProcessStartInfo.ArgumentList"/>.</param>
    /// <param name="log">The file, which exists when this method returns. Read it with <see cref="ReadLog"/>.</param>
    public static Process Start(ProcessStartInfo start, string log)
    {
        File.Open(log, FileMode.OpenOrCreate, FileAccess.Write, Shared).Dispose();
        return OperatingSystem.IsWindows() ? StartWithPipes(start, log) : StartInShell(start, log);
    }

    /// <summary>Reads a file that another process may be writing. Returns an empty text if there is no file.</summary>
    public static string ReadLog(string log)
    {
        if (!File.Exists(log))
            return "";

        using StreamReader reader = new(File.Open(log, FileMode.Open, FileAccess.Read, Shared));
        return reader.ReadToEnd();
    }

    // The program writes the file itself, so a busy test process cannot slow it down. The shell replaces itself with the
    // program, so the process ID is that of the program.
    private static Process StartInShell(ProcessStartInfo start, string log)
    {
        string[] shell = ["-c", "exec \"$@\" >> \"$0\" 2>&1", log, start.FileName];
        foreach ((int index, string argument) in shell.Index())
            start.ArgumentList.Insert(index, argument);
        start.FileName = "/bin/sh";
        return Start(start);
    }

    private static Process StartWithPipes(ProcessStartInfo start, string log)
    {
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        Process process = Start(start);
        Lock gate = new();
        process.OutputDataReceived += Append;
        process.ErrorDataReceived += Append;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;

        void Append(object sender, DataReceivedEventArgs line)
        {
            if (line.Data is null)
                return;

            lock (gate)
            {
                using FileStream file = File.Open(log, FileMode.Append, FileAccess.Write, Shared);
                file.Write(Encoding.UTF8.GetBytes(line.Data + "\n"));
            }
        }
    }
}
