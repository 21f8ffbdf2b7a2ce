using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Sending;
using Catga.Cluster.Leadership;
using Catga.Raft.Hosting.Transport;

namespace Catga.Cluster.Locks;

/// <summary>Sends a request to one node on the calling thread, without the thread pool.</summary>
/// <remarks>Most processes never need it, so it resolves its services at the first request.</remarks>
internal sealed class BlockingSender(
    IServiceProvider services, ThreadPoolStarvationMonitor pool) : IHttpClientFactory, IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);

    private HttpCommandTransport? _transport;

    /// <summary>Returns the node's response; null if there is none.</summary>
    public TResponse? Send<TResponse>(string endpoint, IRequest<TResponse> request)
        where TResponse : class
    {
        CommandSerializer serializer = services.GetRequiredService<CommandSerializer>();
        CommandContext context = new() { CommandId = Guid.NewGuid(), Timeout = Limit };
        if (serializer.Write(request, typeof(TResponse), context, out ForwardedCommand? command) is not null)
            return null;

        // The handler blocks, so a response is ready when the call returns. Only failures arrive through the pool.
        HttpCommandTransport transport = LazyInitializer.EnsureInitialized(
            ref _transport, () => ActivatorUtilities.CreateInstance<HttpCommandTransport>(services, this));
        Task<ForwardedCommandResponse> answer =
            transport.SendAsync(endpoint, command! with { IsForThisNode = true }, Limit, CancellationToken.None);
        return answer.IsCompletedSuccessfully
            && serializer.Read<TResponse>(command, answer.GetAwaiter().GetResult()) is { IsSuccess: true } result
                ? result.Value
                : null;
    }

    public HttpClient CreateClient(string name) =>
        new(new BlockingHttpHandler(services.GetRequiredService<PeerCertificates>(), Limit, pool.Timers));

    public void Dispose() => _transport?.Dispose();
}
