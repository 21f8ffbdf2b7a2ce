using System.Diagnostics;
using Catga.Raft.Processes.Tests.Harness;

namespace Catga.Events.Tests.Faults;

/// <summary>A process of <c>EventNode</c>. It can be killed and started again.</summary>
/// <param name="address">Where it listens.</param>
/// <param name="log">The file for its output.</param>
/// <param name="settings">Its settings.</param>
internal sealed class Replica(Uri address, string log, string[] settings) : IAsyncDisposable
{
    private Process? _process;

    internal HttpClient Http { get; } = new() { BaseAddress = address, Timeout = TimeSpan.FromSeconds(40) };

    internal async Task StartAsync(params string[] more)
    {
        // The shell replaces itself with the program, so the process id is that of the replica.
        _process = Process.Start("/bin/sh",
        [
            "-c", "exec \"$@\" >> \"$0\" 2>&1", log, "dotnet", "exec", Path.Combine(AppContext.BaseDirectory, "EventNode.dll"),
            $"--urls={address}", .. settings.Concat(more).Select(each => $"--{each}"),
        ]);
        await Poll.UntilAsync($"the start that {log} describes", async () => await TryAsync(HttpMethod.Get, "/health/live") is not null);
    }

    /// <summary>Sends a request.</summary>
    /// <returns>The content of the answer; null without a success.</returns>
    internal async Task<string?> TryAsync(HttpMethod method, string path)
    {
        try
        {
            using HttpRequestMessage request = new(method, path);
            using HttpResponseMessage response = await Http.SendAsync(request, App.Cancelled);
            return response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync(App.Cancelled) : null;
        }
        catch (Exception failure) when (failure is HttpRequestException or TaskCanceledException { InnerException: TimeoutException })
        {
            return null;
        }
    }

    /// <summary>Ends the process immediately, as kill -9 does.</summary>
    internal async Task KillAsync()
    {
        using Process? process = Interlocked.Exchange(ref _process, value: null);
        process?.Kill();
        await (process?.WaitForExitAsync() ?? Task.CompletedTask);
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        Http.Dispose();
    }
}
