using System.Net;
using System.Net.Sockets;

namespace Catga.Raft.Hosting.Transport;

/// <summary>Opens TCP connections without waiting for slow "connection refused" errors.</summary>
/// <remarks>
/// Windows retransmits a refused connection request for up to two seconds before it reports the error. So
/// retransmissions are disabled where they cannot help, and an unresponsive address does not delay the next address of
/// the same host (RFC 8305). Tests override the system calls.
/// </remarks>
internal class FailFastTcpConnector
{
    private const int InitialRetransmissionControl = unchecked((int)0x98000011); // SIO_TCP_INITIAL_RTO

    // The shortest delay that RFC 8305 recommends. The callers' timeouts start at 150 ms.
    private static readonly TimeSpan AttemptDelay = TimeSpan.FromMilliseconds(100);

    private readonly TimeProvider _clock;
    private readonly DnsLookups _lookups;

    public FailFastTcpConnector(TimeProvider clock) => (_clock, _lookups) = (clock, new DnsLookups(QueryAsync, clock));

    public static FailFastTcpConnector Default { get; } = new(TimeProvider.System);

    /// <summary>Makes Windows report a refused connection at once, like other systems. Disables SYN retries.</summary>
    public static void DisableRetransmissions(Socket socket)
    {
        // Earlier Windows versions interpret the value as a number of retransmissions.
        if (!OperatingSystem.IsWindowsVersionAtLeast(10, 0, 16299))
            return;

        try
        {
            // TCP_INITIAL_RTO_PARAMETERS: an unspecified round-trip time, no SYN retransmissions, and padding.
            socket.IOControl(InitialRetransmissionControl, [0xFF, 0xFF, 0xFE, 0], optionOutValue: null);
        }
        catch (SocketException)
        {
            // Without this option, a refused connection only takes longer to fail.
        }
    }

    /// <summary>Serves as <see cref="SocketsHttpHandler.ConnectCallback"/>.</summary>
    public async ValueTask<Stream> OpenStreamAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellationToken) =>
        new NetworkStream(
            await ConnectAsync(context.DnsEndPoint, cancellationToken).ConfigureAwait(false), ownsSocket: true);

    /// <summary>Returns the first connection that an address of the host accepts.</summary>
    /// <exception cref="SocketException">The name is unknown, or all addresses have failed.</exception>
    public Task<Socket> ConnectAsync(DnsEndPoint host, CancellationToken cancellationToken) =>
        ConnectAsync(LookUpAsync(host.Host, cancellationToken), host.Port, cancellationToken);

    /// <summary>Returns the first connection that one of the addresses accepts.</summary>
    public Task<Socket> ConnectAsync(Task<IPAddress[]> addresses, int port, CancellationToken cancellationToken) =>
        RaceAsync(addresses, port, isProbe: false, cancellationToken);

    /// <summary>Returns the addresses of a host, which may come from the lookup of an earlier attempt.</summary>
    public Task<IPAddress[]> LookUpAsync(string host, CancellationToken cancellationToken) =>
        DnsLookups.AreNeededFor(host)
            ? _lookups.FindAsync(host, cancellationToken)
            : ResolveAsync(host, cancellationToken);

    /// <summary>Opens a connection, and closes it. The caller limits the time.</summary>
    /// <returns>True if it was accepted, false if it was refused, and null if the result is inconclusive.</returns>
    public async Task<bool?> ProbeAsync(string host, int port, CancellationToken cancellationToken)
    {
        try
        {
            // A refused probe can end a lease early, so it never uses an earlier answer.
            Task<IPAddress[]> fresh = ResolveAsync(host, cancellationToken);
            using Socket socket = await RaceAsync(fresh, port, isProbe: true, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (SocketException failure)
        {
            return failure.SocketErrorCode == SocketError.ConnectionRefused ? false : null;
        }
    }

    protected virtual async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        IPAddress[] addresses = IPAddress.TryParse(host, out IPAddress? literal)
            ? [literal]
            : await Dns.GetHostAddressesAsync(host, cancellationToken).ConfigureAwait(false);
        return SupportedAddresses(addresses);
    }

    // On Unix, even an asynchronous lookup blocks a thread of the pool, so a silent server could starve the pool.
    protected virtual Task<IPAddress[]> QueryAsync(string host) => Task.Factory.StartNew(
        () => SupportedAddresses(Dns.GetHostAddresses(host)),
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    protected virtual async Task<Socket> AttemptAsync(
        IPEndPoint address, bool retransmits, CancellationToken cancellationToken)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.NoDelay = true;
            if (!retransmits)
                DisableRetransmissions(socket);
            await socket.ConnectAsync(address, cancellationToken).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static IPAddress[] SupportedAddresses(IPAddress[] addresses) =>
        [.. addresses.Where(each => Socket.OSSupportsIPv6 || each.AddressFamily == AddressFamily.InterNetwork)];

    // Address families alternate, so that several IPv6 addresses do not delay the first IPv4 address.
    private static IEnumerable<int> AttemptOrder(IPAddress[] addresses) => Enumerable.Range(0, addresses.Length)
        .OrderBy(index => addresses.Take(index).Count(each => each.AddressFamily == addresses[index].AddressFamily));

    private static bool HasTimedOut(Task<Socket> attempt) =>
        attempt.Exception?.InnerException is SocketException { SocketErrorCode: SocketError.TimedOut };

    internal static void CloseWhenDone(Task<Socket> attempt) => _ = attempt.ContinueWith(
        static done =>
        {
            // Reading the exception also marks it as observed.
            if (done is { Exception: null, IsCanceled: false })
                done.GetAwaiter().GetResult().Dispose();
        },
        CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

    private async Task<Socket> RaceAsync(
        Task<IPAddress[]> lookup, int port, bool isProbe, CancellationToken cancellationToken)
    {
        IPAddress[] addresses = await lookup.ConfigureAwait(false);
        if (addresses.Length == 0)
            throw new SocketException((int)SocketError.NoData);

        using CancellationTokenSource race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Queue<int> waiting = new(AttemptOrder(addresses));
        Task<Socket>[] attempts = new Task<Socket>[addresses.Length];
        List<Task<Socket>> running = [];
        try
        {
            while (waiting.Count + running.Count > 0)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (waiting.TryDequeue(out int next))
                {
                    // Loopback loses no requests, and a probe ends before a lost request would be repeated.
                    bool retransmits = !isProbe && !IPAddress.IsLoopback(addresses[next]);
                    attempts[next] = AttemptAsync(new IPEndPoint(addresses[next], port), retransmits, race.Token);
                    running.Add(attempts[next]);
                }

                Task[] delay = waiting.Count > 0 ? [Task.Delay(AttemptDelay, _clock, race.Token)] : [];
                if (await Task.WhenAny([.. running, .. delay]).ConfigureAwait(false) is not Task<Socket> ended)
                    continue;

                running.Remove(ended);
                if (ended is { Exception: null, IsCanceled: false })
                    return await ended.ConfigureAwait(false);
            }

            // The last address determines the error, as in Socket.ConnectAsync. But a server may be running at an
            // unresponsive address, so a timeout takes precedence over a refused connection.
            cancellationToken.ThrowIfCancellationRequested();
            return await (Array.Find(attempts, HasTimedOut) ?? attempts[^1]).ConfigureAwait(false);
        }
        finally
        {
            running.ForEach(CloseWhenDone);
            if (running.Count > 0)
                await race.CancelAsync().ConfigureAwait(false);
        }
    }
}
