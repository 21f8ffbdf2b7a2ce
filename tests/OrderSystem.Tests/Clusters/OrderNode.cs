using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;
using OrderSystem.Tests.Probing;

namespace OrderSystem.Tests.Clusters;

/// <summary>A node of the order system. It keeps its settings across restarts of its process.</summary>
internal sealed class OrderNode : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Dictionary<string, string> _environment;
    private readonly NetworkNamespaceHost? _host;
    private readonly string _log;
    private readonly HttpClient _http;
    private Process? _process;

    public OrderNode(
        string name, int port, string log, Dictionary<string, string> environment, NetworkNamespaceHost? host = null)
    {
        Name = name;
        Port = port;
        _log = log;
        _environment = environment;
        _host = host;
        _http = new HttpClient(new SocketsHttpHandler
        {
            UseProxy = false, ConnectCallback = host?.ConnectAsync,
        })
        {
            BaseAddress = new Uri(Endpoint),
            Timeout = Patience,
        };
    }

    public string Name { get; }

    public int Port { get; }

    /// <summary>The value of <c>--engine</c>; null to leave the option out.</summary>
    public string? Engine { get; init; }

    public string Endpoint => $"http://{_host?.Name ?? "localhost"}:{Port}";

    public bool IsRunning => _process is { HasExited: false };

    /// <summary>Whether a test has frozen the node, so that it does not respond.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>Starts the process as <c>run-cluster.sh</c> does; it is not ready yet.</summary>
    public void Launch()
    {
        // The tests' list of assemblies lets the node load the probe.
        string beside = AppContext.BaseDirectory;
        string[] command =
        [
            .. _host?.Around ?? [],
            "dotnet", "exec",
            "--depsfile", Path.Combine(beside, "OrderSystem.Tests.deps.json"),
            "--runtimeconfig", Path.Combine(beside, "OrderSystem.runtimeconfig.json"),
            Path.Combine(beside, "OrderSystem.dll"),
            "--cluster",
            .. Engine is null ? Array.Empty<string>() : ["--engine", Engine],
            .. Engine is "dotnext" ? Array.Empty<string>() : ["--node-id", Name],
            .. _host is null ? ["--port", $"{Port}"] : Array.Empty<string>(),
        ];
        ProcessStartInfo start = new(command[0], command[1..]);
        foreach ((string name, string value) in _environment)
            start.Environment[name] = value;
        _process?.Dispose();
        _process = ChildProcess.Start(start, _log);
    }

    /// <summary>Waits until the node responds.</summary>
    public Task UntilItAnswersAsync() => Poll.UntilAsync(
        $"{Name} answers",
        async () => IsRunning
            ? await ClusterAsync() is not null
            : throw new InvalidOperationException($"{Name} has ended: {ReadLog()}"));

    /// <summary>Returns the node's view of the cluster; null if it does not respond.</summary>
    public async Task<ClusterStatusResponse?> ClusterAsync()
    {
        try
        {
            return await _http.GetFromJsonAsync<ClusterStatusResponse>("/cluster", TestContext.Current.CancellationToken);
        }
        catch (Exception exception) when (exception is HttpRequestException or SocketException)
        {
            return null;
        }
    }

    /// <summary>Returns the body of a GET request; null if the status code is not a success.</summary>
    public async Task<string?> FindAsync(string path)
    {
        using HttpResponseMessage response =
            await _http.GetAsync(new Uri(path, UriKind.Relative), TestContext.Current.CancellationToken);
        return response.IsSuccessStatusCode
            ? await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken)
            : null;
    }

    /// <summary>Returns the body of a GET request, regardless of the status code.</summary>
    public async Task<string> GetAsync(string path)
    {
        using HttpResponseMessage response =
            await _http.GetAsync(new Uri(path, UriKind.Relative), TestContext.Current.CancellationToken);
        return await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
    }

    /// <summary>Places an order.</summary>
    public Task<CommandResponse> OrderAsync(string customer, IReadOnlyDictionary<string, string>? headers = null) => PostAsync(
        "/orders",
        $$"""{"customerId":"{{customer}}","items":[{"sku":"A","quantity":1,"unitPrice":10}]}""",
        headers);

    /// <summary>Sends a note for the leader to record.</summary>
    public Task<CommandResponse> NoteAsync(string text) => PostAsync($"{LeaderCommandEndpoint.Path}/{text}");

    /// <summary>Whether the node reports that it is ready.</summary>
    public async Task<bool> IsReadyAsync()
    {
        try
        {
            using HttpResponseMessage ready = await _http.GetAsync(
                new Uri("/health/ready", UriKind.Relative), TestContext.Current.CancellationToken);
            return ready.IsSuccessStatusCode;
        }
        catch (Exception exception) when (exception is HttpRequestException or SocketException)
        {
            return false;
        }
    }

    /// <summary>Whether the node is ready and finds a given entry in the store.</summary>
    public async Task<bool> ServesAsync(int number)
    {
        if (!await IsReadyAsync())
            return false;
        try
        {
            CancellationToken cancellationToken = TestContext.Current.CancellationToken;
            using HttpResponseMessage found =
                await _http.GetAsync(new Uri($"{FillStoreEndpoint.Path}/{number}", UriKind.Relative), cancellationToken);
            return found.IsSuccessStatusCode
                && await found.Content.ReadFromJsonAsync<StoredCounter>(cancellationToken) is { Value: 1 };
        }
        catch (Exception exception) when (exception is HttpRequestException or SocketException)
        {
            return false;
        }
    }

    /// <summary>The processor time of the process, and its current and peak resident memory in bytes.</summary>
    public (TimeSpan OfCores, long Resident, long Peak) Usage()
    {
        _process!.Refresh();
        return (_process.TotalProcessorTime, _process.WorkingSet64, _process.PeakWorkingSet64);
    }

    /// <summary>Returns the node's log so far.</summary>
    public string ReadLog() => ChildProcess.ReadLog(_log);

    /// <summary>Sends a command without retrying.</summary>
    public Task<CommandResponse> PostAsync(
        string path, string body = "{}", IReadOnlyDictionary<string, string>? headers = null) =>
        SendAsync(HttpMethod.Post, path, new StringContent(body, Encoding.UTF8, "application/json"), headers);

    /// <summary>Sends a query without retrying.</summary>
    public Task<CommandResponse> ReplyAsync(string path, IReadOnlyDictionary<string, string>? headers = null) =>
        SendAsync(HttpMethod.Get, path, content: null, headers);

    private async Task<CommandResponse> SendAsync(
        HttpMethod method, string path, HttpContent? content, IReadOnlyDictionary<string, string>? headers)
    {
        using HttpRequestMessage request = new(method, new Uri(path, UriKind.Relative));
        request.Content = content;
        foreach ((string name, string value) in headers ?? new Dictionary<string, string>())
            request.Headers.Add(name, value);
        using HttpResponseMessage response = await _http.SendAsync(request, TestContext.Current.CancellationToken);
        return await CommandResponse.ReadAsync(response, TestContext.Current.CancellationToken);
    }

    /// <summary>Kills the process, and waits for it to exit.</summary>
    public async Task KillAsync()
    {
        if (!IsRunning)
            return;
        ProcessSignal.SendKill(_process!.Id);
        await WaitForExitAsync();
    }

    /// <summary>Stops the node gracefully, so that it hands over leadership, and waits for it to exit.</summary>
    /// <returns>Its exit code.</returns>
    public Task<int> TerminateAsync()
    {
        ProcessSignal.SendTerminate(_process!.Id);
        return WaitForExitAsync();
    }

    /// <summary>Waits until it has ended.</summary>
    /// <returns>Its exit code.</returns>
    public async Task<int> WaitForExitAsync()
    {
        using CancellationTokenSource deadline = new(Patience);
        await _process!.WaitForExitAsync(deadline.Token);
        IsPaused = false;
        return _process.ExitCode;
    }

    /// <summary>Freezes the process. It is suspended when this method returns.</summary>
    public void Pause()
    {
        ProcessSignal.SendStop(_process!.Id);
        IsPaused = true;
    }

    /// <summary>Resumes the frozen process.</summary>
    public void Resume()
    {
        ProcessSignal.SendContinue(_process!.Id);
        IsPaused = false;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process?.Dispose();
        _http.Dispose();
    }
}
