using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Catga.Raft.Tests.Processes.Oracle;
using Catga.TestKit.Network;

namespace Catga.Raft.Tests.Processes.Harness;

/// <summary>An HTTP client for one node, which never retries a request.</summary>
internal sealed class NodeClient : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PatienceWithOrders = TimeSpan.FromSeconds(60);

    // With a request body, HttpClient never retries a write automatically.
    private static readonly byte[] Padding = new byte[64];

    private readonly HttpClient _http;

    public NodeClient(Uri endpoint, NetworkNamespaceTestbed? lab = null) => _http = new HttpClient(new SocketsHttpHandler
    {
        ConnectCallback = lab is null ? null : (_, token) => lab.ConnectAsync(IPAddress.Parse(endpoint.Host), token),
        ConnectTimeout = TimeSpan.FromSeconds(1),
        UseProxy = false,
    })
    {
        BaseAddress = endpoint,
        Timeout = Timeout.InfiniteTimeSpan,
    };

    /// <summary>Increments a counter, and returns the outcome as the client sees it.</summary>
    public async Task<ClientWrite> CountAsync(string key, string id, TimeSpan? patience = null)
    {
        using CancellationTokenSource deadline = new(patience ?? Patience);
        try
        {
            using ByteArrayContent content = new(Padding);
            using HttpResponseMessage response =
                await _http.PostAsync(new Uri($"/counters/{key}?id={id}", UriKind.Relative), content, deadline.Token);
            JsonElement answer = await response.Content.ReadFromJsonAsync<JsonElement>(deadline.Token);
            return response.StatusCode switch
            {
                HttpStatusCode.OK => new ClientWrite(id, WriteOutcome.Acknowledged)
                {
                    Value = answer.GetProperty("value").GetInt64(),
                    Index = answer.GetProperty("index").GetInt64(),
                    Term = answer.GetProperty("term").GetInt64(),
                    Node = answer.GetProperty("node").GetString(),
                },
                HttpStatusCode.ServiceUnavailable => new ClientWrite(id, WriteOutcome.Refused)
                {
                    Leader = answer.GetProperty("leader").GetString(),
                    Reason = answer.GetProperty("reason").GetString(),
                },
                _ => new ClientWrite(id, WriteOutcome.Unknown) { Reason = $"{response.StatusCode}" },
            };
        }
        catch (Exception exception) when (NeverConnected(exception))
        {
            return new ClientWrite(id, WriteOutcome.Refused) { Reason = exception.Message };
        }
        catch (Exception exception) when (IsBreak(exception))
        {
            return new ClientWrite(id, WriteOutcome.Unknown) { Reason = exception.Message };
        }
    }

    /// <summary>Reads a counter.</summary>
    /// <returns>Its value; null if the node rejected the read or did not respond.</returns>
    public async Task<long?> ReadAsync(string key, bool isLocal = false)
    {
        JsonElement? answer = await AskAsync<JsonElement?>($"/counters/{key}{(isLocal ? "?consistency=local" : "")}");
        return answer?.GetProperty("value").GetInt64();
    }

    /// <summary>Returns the node's status, or null if it does not respond.</summary>
    public Task<NodeStatus?> StatusAsync() => AskAsync<NodeStatus>("/status");

    /// <summary>Returns the writes that the node has applied, in order.</summary>
    public async Task<IReadOnlyList<AppliedWrite>> OperationsAsync()
    {
        using CancellationTokenSource deadline = new(PatienceWithOrders);
        string lines = await _http.GetStringAsync(new Uri("/operations", UriKind.Relative), deadline.Token);
        return [.. lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(AppliedWrite.Parse)];
    }

    /// <summary>
    /// Sends an operator command: add or remove a member, transfer leadership, or re-form the cluster.
    /// </summary>
    /// <returns>Null on success, otherwise the reason for the failure.</returns>
    public async Task<string?> OrderAsync(HttpMethod method, string path)
    {
        using CancellationTokenSource deadline = new(PatienceWithOrders);
        try
        {
            using HttpRequestMessage request = new(method, path);
            using HttpResponseMessage response = await _http.SendAsync(request, deadline.Token);
            return response.IsSuccessStatusCode
                ? null
                : $"{response.StatusCode}: {await response.Content.ReadAsStringAsync(deadline.Token)}";
        }
        catch (Exception exception) when (IsBreak(exception))
        {
            return exception.Message;
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<T?> AskAsync<T>(string path)
    {
        using CancellationTokenSource deadline = new(Patience);
        try
        {
            using HttpResponseMessage response =
                await _http.GetAsync(new Uri(path, UriKind.Relative), deadline.Token);
            return response.IsSuccessStatusCode
                ? await response.Content.ReadFromJsonAsync<T>(deadline.Token)
                : default;
        }
        catch (Exception exception) when (IsBreak(exception))
        {
            return default;
        }
    }

    // .NET throws a bare SocketException if a connection breaks just as it is established.
    private static bool NeverConnected(Exception exception) => exception
        is SocketException or HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError };

    private static bool IsBreak(Exception exception) =>
        exception is HttpRequestException or SocketException or OperationCanceledException or IOException
            or JsonException;
}
