using System.Collections.Concurrent;
using Catga.Background;

namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Sends commands to other nodes over HTTP. Concurrent commands share a request.</summary>
internal sealed class HttpCommandTransport(
    IHttpClientFactory clients,
    RequestSigner signer,
    IOptions<RaftClusterConfiguration> cluster,
    TimeProvider clock,
    CertificateRejectionLogger? rejectionLogger = null,
    StoppingPeers? stopping = null)
    : ICommandTransport, IDisposable
{
    private readonly ConcurrentDictionary<string, RequestBatcher> _nodes = new(StringComparer.Ordinal);
    private readonly HttpClient _http = CreateClient(clients);
    private readonly ForwardingOptions _options = cluster.Value.Forwarding;
    private readonly StoppingPeers _stopping = stopping ?? new();

    public async Task<ForwardedCommandResponse> SendAsync(
        string endpoint, ForwardedCommand command, TimeSpan limit, CancellationToken cancellationToken)
    {
        RequestBatcher node = Find(endpoint);
        WaitingCommand waiting = new(command, limit, _options.AttemptTimeout, clock);
        if (limit > TimeSpan.Zero)
            node.Add(waiting);
        for (TimeSpan left = limit; left > TimeSpan.Zero && !cancellationToken.IsCancellationRequested;
            left = waiting.TimeLeft)
        {
            await ((Task)waiting.Task.WaitAsync(left, clock, cancellationToken))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (waiting.Task.IsCompleted)
                return await waiting.Task.ConfigureAwait(false);
        }

        waiting.Abandon();
        bool wasSent = limit > TimeSpan.Zero && !node.TryRemove(waiting);
        return ForwardedCommandResponse.Missing(command, $"{endpoint} did not respond in time.", wasSent, isLate: true);
    }

    /// <summary>Checks whether a node accepts commands from this one, without sending any.</summary>
    /// <returns>Why it does not; null if it does.</returns>
    public async Task<NodeFailure?> ProbeAsync(string endpoint, CancellationToken cancellationToken)
    {
        using TimeLimit limit = new(_options.AttemptTimeout, clock, cancellationToken);
        return await Find(endpoint).Connection.PingAsync(limit.Token).ConfigureAwait(false);
    }

    /// <summary>Asks a node to send no further commands to this process, and waits for its earlier ones.</summary>
    public Task AnnounceStopAsync(string endpoint, CancellationToken cancellationToken) =>
        Find(endpoint).Connection.PingAsync(RequestSigner.StopRecipient, cancellationToken);

    public void Dispose() => _http.Dispose();

    private static HttpClient CreateClient(IHttpClientFactory clients)
    {
        HttpClient http = clients.CreateClient(ForwardingOptions.HttpClientName);
        http.Timeout = Timeout.InfiniteTimeSpan; // Every request has its own timeout.
        return http;
    }

    private RequestBatcher Find(string endpoint) =>
        _nodes.GetOrAdd(endpoint, static (endpoint, transport) => transport.Create(endpoint), this);

    private RequestBatcher Create(string endpoint) =>
        new(new NodeConnection(endpoint, _http, signer, rejectionLogger), signer, _stopping, _options, clock);
}
