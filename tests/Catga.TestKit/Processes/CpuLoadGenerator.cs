using System.Diagnostics;

namespace Catga.TestKit.Processes;

/// <summary>
/// Processes that use all processor time that they get. They belong to the session of the tests, as the nodes do.
/// The kernel can give each session an equal share of the processor, and the nodes must not have one of their own.
/// </summary>
public sealed class CpuLoadGenerator : IAsyncDisposable
{
    // A loop exits by itself when the test process has ended for any reason.
    private const string Loop =
        "while kill -0 $PPID; do i=0; while [ $i -lt 1000000 ]; do i=$((i + 1)); done; done 2> /dev/null";

    private readonly Process[] _processes;

    private CpuLoadGenerator(Process[] processes) => _processes = processes;

    public static CpuLoadGenerator Start(int count) =>
        new([.. Enumerable.Range(0, count).Select(_ => Process.Start("/bin/sh", ["-c", Loop]))]);

    public async ValueTask DisposeAsync()
    {
        foreach (Process process in _processes)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }
    }
}
