using Catga.Raft.Load.Clusters;

namespace Catga.Owners.Load.Clusters;

/// <summary>Reads the output of a process.</summary>
internal static class LogFile
{
    /// <summary>Waits until the process has written a message.</summary>
    public static Task WaitForAsync(string path, string message) => Polling.UntilAsync(
        $"{path} contains '{message}'",
        async () => File.Exists(path)
            && (await File.ReadAllTextAsync(path)).Contains(message, StringComparison.Ordinal) ? path : null,
        CancellationToken.None);
}
