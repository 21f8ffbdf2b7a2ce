using System.Diagnostics;
using Catga.Service.Tests.Events.Shop;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;

namespace Catga.Service.Tests.Events.Faults;

/// <summary>A process of a fixture or an example. It can be killed and started again.</summary>
/// <param name="program">The name of its project.</param>
/// <param name="address">Where it listens, unless it is a worker.</param>
/// <param name="log">The file for its output.</param>
/// <param name="settings">Its settings.</param>
internal sealed class RestartableServiceProcess(string program, Uri address, string log, string[] settings) : IAsyncDisposable
{
    private Process? _process;

    internal HttpClient Http { get; } = new() { BaseAddress = address, Timeout = TimeSpan.FromSeconds(40) };

    /// <summary>The folder of the built program.</summary>
    internal string Output { get; set; } = AppContext.BaseDirectory;

    /// <summary>Describes a process with a free port, and with its log in a folder.</summary>
    internal static RestartableServiceProcess Of(string program, string folder, params string[] settings) => new(
        program,
        new($"http://127.0.0.1:{FreePorts.Choose(1)[0]}"),
        Path.Combine(folder, $"{program}-{Guid.NewGuid():N}.log"),
        settings);

    /// <summary>Kills the process if it runs, starts a new one, and waits until that has started.</summary>
    internal async Task StartAsync(params string[] more)
    {
        await KillAsync();
        int earlier = (await ReadLogAsync()).Length;

        // The shell replaces itself with the program, so the process id is that of the replica.
        _process = Process.Start("/bin/sh",
        [
            "-c", "exec \"$@\" >> \"$0\" 2>&1", log,
            "dotnet", "exec", Path.Combine(Output, $"{program}.dll"),
            $"--urls={address}", "--Logging:LogLevel:Microsoft.Hosting.Lifetime=Information",
            $"--contentRoot={AppContext.BaseDirectory}", .. settings.Concat(more).Select(each => $"--{each}"),
        ]);
        await Poll.UntilAsync($"the start that {log} describes", async () =>
        {
            bool hasEnded = _process.HasExited;
            string output = (await ReadLogAsync())[earlier..];
            Assert.False(hasEnded, output);
            return output.Contains("Application started.", StringComparison.Ordinal);
        });
    }

    internal async Task<string> ReadLogAsync() =>
        File.Exists(log) ? await File.ReadAllTextAsync(log, EventTestApplication.TestToken) : "";

    internal async Task<T> ReadAsync<T>(string path) => (await Http.GetFromJsonAsync<T>(path, EventTestApplication.TestToken))!;

    /// <summary>Sends a request.</summary>
    /// <returns>The response body; null if the request did not succeed.</returns>
    internal async Task<string?> TryAsync(HttpMethod method, string path)
    {
        try
        {
            using HttpRequestMessage request = new(method, path);
            using HttpResponseMessage response = await Http.SendAsync(request, EventTestApplication.TestToken);
            return response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync(EventTestApplication.TestToken) : null;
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
