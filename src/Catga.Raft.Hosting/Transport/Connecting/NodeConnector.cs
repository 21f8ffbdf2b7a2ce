using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Catga.Raft.Hosting.Transport;

/// <summary>Connects to a node by its name, or at a remembered address if DNS is slow, silent or stale.</summary>
/// <remarks>
/// A remembered address may belong to another process by now, so it is verified for each connection. Its failures are
/// never reported, because they say nothing about the node.
/// </remarks>
internal sealed class NodeConnector(FailFastTcpConnector connector, INodeAddressVerifier verifier, TimeProvider clock)
{
    /// <summary>How long only the name is tried. The callers' timeouts start at 150 ms.</summary>
    public static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(100);

    // A removed container has no name, and its address is silent. That must not delay a failover for long.
    private static readonly TimeSpan LimitAfterFailure = TimeSpan.FromMilliseconds(500);

    // A caller's address can be that of a proxy, so it does not replace the address that this node has reached.
    private readonly ConcurrentDictionary<Uri, IPAddress> _reachedAddresses = new();
    private readonly ConcurrentDictionary<Uri, IPAddress> _callers = new();

    /// <summary>Remembers the address from which an authenticated node has connected to this one.</summary>
    public void RememberCaller(Uri endpoint, IPAddress address) => _callers[endpoint] = Unmap(address);

    /// <summary>Serves as <see cref="SocketsHttpHandler.ConnectCallback"/>.</summary>
    public async ValueTask<Stream> OpenStreamAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellationToken) =>
        new NetworkStream(await ConnectAsync(context, cancellationToken).ConfigureAwait(false), ownsSocket: true);

    /// <summary>Opens the connection of a request. An HTTP proxy is not a node, so it has no fallback.</summary>
    public Task<Socket> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken) =>
        context.InitialRequestMessage.RequestUri is { } target && DnsLookups.AreNeededFor(target.IdnHost)
        && (target.IdnHost, target.Port) == (context.DnsEndPoint.Host, context.DnsEndPoint.Port)
            ? ConnectAsync(new Uri(target.GetLeftPart(UriPartial.Authority)), cancellationToken)
            : connector.ConnectAsync(context.DnsEndPoint, cancellationToken);

    private static IPAddress Unmap(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    private async Task<Socket> ConnectAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(Timeout.InfiniteTimeSpan, clock);
        using CancellationTokenSource race =
            CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        Task<IPAddress[]> lookup = connector.LookUpAsync(endpoint.IdnHost, race.Token);
        Task<Socket> byName = connector.ConnectAsync(lookup, endpoint.Port, race.Token);
        List<Task<Socket>> running = [byName];
        try
        {
            await Task.WhenAny(byName, Task.Delay(HeadStart, clock, race.Token)).ConfigureAwait(false);
            if (!byName.IsCompletedSuccessfully)
            {
                IPAddress[] tried = lookup.IsCompletedSuccessfully ? await lookup.ConfigureAwait(false) : [];
                IPAddress?[] known =
                    [_reachedAddresses.GetValueOrDefault(endpoint), _callers.GetValueOrDefault(endpoint)];
                foreach (IPAddress address in known.OfType<IPAddress>().Except(tried))
                {
                    Task<IPAddress[]> verified = VerifyAsync(endpoint, address, race.Token);
                    running.Add(connector.ConnectAsync(verified, endpoint.Port, race.Token));
                }
            }

            while (running.Count > 0)
            {
                Task<Socket> ended = await Task.WhenAny(running).ConfigureAwait(false);
                running.Remove(ended);
                if (ended is { Exception: null, IsCanceled: false })
                    return Remember(endpoint, await ended.ConfigureAwait(false));
                if (ended == byName)
                    limit.CancelAfter(LimitAfterFailure);
            }

            // SocketsHttpHandler reports a cancellation as a timeout only if the exception has its own token.
            if (byName.IsCanceled)
                cancellationToken.ThrowIfCancellationRequested();
            return await byName.ConfigureAwait(false);
        }
        finally
        {
            running.ForEach(FailFastTcpConnector.CloseWhenDone);
            await race.CancelAsync().ConfigureAwait(false);
        }
    }

    private Socket Remember(Uri endpoint, Socket socket)
    {
        if (socket.RemoteEndPoint is IPEndPoint remote)
            _reachedAddresses[endpoint] = Unmap(remote.Address);
        return socket;
    }

    /// <summary>Returns the address if the node is there, and otherwise no address.</summary>
    private async Task<IPAddress[]> VerifyAsync(Uri endpoint, IPAddress address, CancellationToken cancellationToken)
    {
        bool? isThere = await verifier.VerifyAsync(endpoint, address, cancellationToken).ConfigureAwait(false);
        if (isThere == false)
        {
            _reachedAddresses.TryRemove(KeyValuePair.Create(endpoint, address));
            _callers.TryRemove(KeyValuePair.Create(endpoint, address));
        }

        return isThere == true ? [address] : [];
    }
}
