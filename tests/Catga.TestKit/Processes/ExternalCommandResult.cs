using System.Diagnostics;

namespace Catga.TestKit.Processes;

/// <summary>The result of a finished command.</summary>
public sealed record ExternalCommandResult(int ExitCode, string Output, string Errors)
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    public static Task<ExternalCommandResult> ToEndAsync(string command, params string[] arguments) =>
        ToEndAsync(new ProcessStartInfo(command, arguments));

    public static async Task<ExternalCommandResult> ToEndAsync(ProcessStartInfo start)
    {
        using CancellationTokenSource deadline = new(Deadline);
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        using Process process = Process.Start(start)!;
        try
        {
            Task<string> output = process.StandardOutput.ReadToEndAsync(deadline.Token);
            Task<string> errors = process.StandardError.ReadToEndAsync(deadline.Token);
            await process.WaitForExitAsync(deadline.Token);
            return new ExternalCommandResult(process.ExitCode, await output, await errors);
        }
        finally
        {
            process.Kill();
        }
    }
}
