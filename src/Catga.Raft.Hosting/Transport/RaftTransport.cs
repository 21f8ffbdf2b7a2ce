using System.Net;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Security;

namespace Catga.Raft.Hosting.Transport;

/// <summary>Connects nodes through their HTTP ports, with one connection for each pair of nodes.</summary>
internal sealed class RaftTransport : IRaftTransport, IPeerClocks
{
    private readonly RaftTransportOptions _options;
    private readonly TimeProvider _clock;
    private readonly ILogger<RaftTransport> _logger;
    private readonly PeerTable _table;
    private readonly PeerClocks _clocks;
    private readonly LogThrottle _logThrottle;
    private readonly PeerConnector _connector;
    private readonly NodeConnector? _nodes;
    private readonly ConnectionNegotiator _negotiator;
    private readonly ConnectionNegotiator _spareOpening;
    private readonly HeartbeatConnections _heartbeatConnections;
    private readonly Lock _gate = new();
    private readonly Dictionary<Uri, PeerDialer> _dialers = [];
    private volatile ITransportEvents? _events;
    private bool _isDisposed;

    public RaftTransport(
        RaftTransportOptions options, TimeProvider clock, ILogger<RaftTransport> logger, NodeConnector? nodes = null)
    {
        _options = options;
        _clock = clock;
        _logger = logger;
        _nodes = nodes;
        _table = new PeerTable(options.LocalEndpoint);
        _clocks = new PeerClocks(clock);
        _logThrottle = new LogThrottle(clock);
        Secret = new SharedSecret(options.Secret ?? "", options.SecondarySecret);
        _connector = new PeerConnector(
            options, Secret, new PeerCertificates(options.Tls, clock, logger), FailFastTcpConnector.Default, nodes);
        _negotiator = new ConnectionNegotiator(options, Secret, CheckPeer);
        _heartbeatConnections = new HeartbeatConnections(options, clock);
        _spareOpening = new ConnectionNegotiator(options, Secret, (peer, _) => _heartbeatConnections.Check(peer));
    }

    public SharedSecret Secret { get; }

    /// <summary>True while the node accepts connections, from startup to shutdown.</summary>
    public bool IsOpen => _events is not null && !Volatile.Read(ref _isDisposed);

    /// <inheritdoc/>
    public void Start(ITransportEvents events)
    {
        lock (_gate)
        {
            _events = events;
            foreach (PeerDialer dialer in _dialers.Values)
                dialer.Start();
        }
    }

    /// <inheritdoc/>
    public void SetPeers(IReadOnlyCollection<Uri> endpoints)
    {
        HashSet<Uri> wanted = [.. endpoints];
        wanted.Remove(_options.LocalEndpoint);
        lock (_gate)
        {
            if (_isDisposed)
                return;
            foreach (Uri former in _dialers.Keys.Except(wanted).ToArray())
            {
                _dialers.Remove(former, out PeerDialer? dialer);
                dialer!.Stop();
                _table.FindAt(former)?.Close("it is no longer a peer of this node");
                _heartbeatConnections.Close(main => main.IsReachedAt(former));
            }

            foreach (Uri endpoint in wanted.Except(_dialers.Keys).ToArray())
                AddDialer(endpoint);
        }
    }

    /// <inheritdoc/>
    public void Send(MemberId to, RaftMessage message)
    {
        Send(to, (object)message);
        _heartbeatConnections.SendPing(to, message);
    }

    /// <inheritdoc/>
    public void Send(MemberId to, FormationMessage message) => Send(to, (object)message);

    /// <inheritdoc/>
    public void Refuse(MemberId peer, string reason)
    {
        if (_table.TryFind(peer, out PeerStream? stream))
            stream.Close(reason, isFault: true);
        _heartbeatConnections.Close(main => main.Member == peer);
    }

    /// <summary>Returns the connected incarnation of a node, or null if the node is not connected.</summary>
    public MemberId? Find(NodeId node) => _table.Find(node)?.Member;

    /// <inheritdoc/>
    public DateTimeOffset? FindTime(NodeId node) => _clocks.Find(node);

    /// <summary>Connects to a node, and returns when the connection ends.</summary>
    internal async Task DialAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        using DialledConnection connection =
            await _connector.ConnectAsync(endpoint, cancellationToken).ConfigureAwait(false);
        await OpenAndRunAsync(
            (self, inTime) => _negotiator.DialAsync(endpoint, connection.Stream, self, inTime),
            connection.Break, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Accepts the connection of a node, and returns when it ends.</summary>
    internal Task ServeAsync(Stream stream, IPAddress? caller, Action abort, CancellationToken cancellationToken) =>
        OpenAndRunAsync(
            async (self, inTime) =>
            {
                OpenedStream opened = await _negotiator.AcceptAsync(stream, self, inTime).ConfigureAwait(false);
                if (caller is not null)
                    _nodes?.RememberCaller(opened.Peer.Endpoint, caller);
                return opened;
            },
            abort, cancellationToken);

    /// <summary>Logs why no connection could be opened, unless the same reason was logged recently.</summary>
    internal void LogFailure(string peer, PeerConnectionException refusal)
    {
        peer = refusal.Peer ?? peer;
        if (refusal.Failure == PeerConnectionFailure.Duplicate || !_logThrottle.ShouldLog(peer, refusal.Message))
            return;
        if (refusal.Failure == PeerConnectionFailure.Unreachable)
            TransportLog.Unreachable(_logger, peer, refusal.Message);
        else
            TransportLog.Refused(_logger, peer, refusal.Message);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        PeerDialer[] dialers;
        lock (_gate)
        {
            if (_isDisposed)
                return;
            _isDisposed = true;
            dialers = [.. _dialers.Values];
            _dialers.Clear();
        }

        foreach (PeerDialer dialer in dialers)
            dialer.Stop();
        _heartbeatConnections.CloseAll();
        PeerStream[] streams = [.. _table.All];
        foreach (PeerStream stream in streams)
            stream.Close("this node is stopping");

        // The wait is limited, because the node must also stop if an event handler never returns.
        await Task.WhenAll([.. streams.Select(stream => stream.Ended), .. dialers.Select(dialer => dialer.Ended)])
            .WaitAsync(_options.SilenceLimit, _clock)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _connector.Dispose();
    }

    private void AddDialer(Uri endpoint)
    {
        PeerDialer dialer = new(endpoint, this, _table, _options, _clock, _logger);
        _dialers.Add(endpoint, dialer);
        if (_events is not null)
            dialer.Start();
    }

    private void Send(MemberId to, object message)
    {
        if (_table.TryFind(to, out PeerStream? stream)
            && !stream.TrySend(message)
            && _logThrottle.ShouldLog($"queue {to}", "full"))
            TransportLog.Dropped(_logger, to, "too many messages are waiting; they will be sent again");
    }

    private PeerCheckResult CheckPeer(PeerHello peer, ConnectionTieBreakCandidate description)
    {
        ITransportEvents events = _events ?? throw new InvalidOperationException("The transport has not started.");
        if (HeartbeatConnections.IsHeartbeatHello(peer))
            return _heartbeatConnections.Check(peer);
        if (_isDisposed)
            return new PeerCheckResult(PeerCheckOutcome.Refused, "this node is stopping");
        if (events.CheckPeer(peer) is { } refusal)
            return new PeerCheckResult(PeerCheckOutcome.Refused, refusal);
        return _table.IsDuplicate(description) ? PeerCheckResult.Duplicate : PeerCheckResult.Accepted;
    }

    private async Task OpenAndRunAsync(
        Func<PeerHello, CancellationToken, Task<OpenedStream>> open, Action abort, CancellationToken cancellationToken)
    {
        ITransportEvents events = _events ?? throw new InvalidOperationException("The transport has not started.");
        OpenedStream opened =
            await OpenInTimeAsync(open, events.DescribeSelf(), cancellationToken).ConfigureAwait(false);
        if (HeartbeatConnections.IsHeartbeatHello(opened.Peer))
        {
            await _heartbeatConnections.RunAsync(new HeartbeatConnection(opened, abort, events)).ConfigureAwait(false);
            return;
        }

        PeerStream stream = new(opened, _options, events, _logger, _clock, _clocks);
        if (!await _table.TryAddAsync(stream).ConfigureAwait(false))
        {
            opened.Dispose();
            throw new PeerConnectionException(PeerConnectionFailure.Duplicate, "there is already a connection to it");
        }

        if (cancellationToken.IsCancellationRequested)
            stream.Close("it is no longer a peer of this node");
        _heartbeatConnections.AddMain(stream);
        _ = _heartbeatConnections.KeepAsync(stream, endpoint => DialHeartbeatAsync(endpoint, events));
        await RunAsync(stream, abort, events).ConfigureAwait(false);
    }

    private async Task DialHeartbeatAsync(Uri endpoint, ITransportEvents events)
    {
        using DialledConnection connection =
            await _connector.ConnectAsync(endpoint, CancellationToken.None).ConfigureAwait(false);
        BlockingStream stream = new(connection.Stream);
        OpenedStream opened = await OpenInTimeAsync(
            (self, inTime) => _spareOpening.DialAsync(endpoint, stream, self, inTime),
            HeartbeatConnections.AsHeartbeatHello(events.DescribeSelf()), CancellationToken.None).ConfigureAwait(false);
        stream.IsBlocking = true;
        await _heartbeatConnections.RunAsync(new HeartbeatConnection(opened, connection.Break, events))
            .ConfigureAwait(false);
    }

    private async Task<OpenedStream> OpenInTimeAsync(
        Func<PeerHello, CancellationToken, Task<OpenedStream>> open, PeerHello self,
        CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(_options.HandshakeTimeout, _clock);
        using CancellationTokenSource linked =
            CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await open(self, linked.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new PeerConnectionException(
                PeerConnectionFailure.Unreachable,
                $"the handshake took longer than {_options.HandshakeTimeout.TotalSeconds:0.#} s");
        }
    }

    private async Task RunAsync(PeerStream stream, Action abort, ITransportEvents events)
    {
        if (Volatile.Read(ref _isDisposed))
            stream.Close("this node is stopping");
        _logThrottle.Forget($"{stream.Member} at {stream.Peer.Endpoint}");
        TransportLog.Connected(_logger, stream.Member, stream.Peer.Endpoint);
        try
        {
            events.PeerConnected(stream.Peer);
            LogEnd(stream, await stream.RunAsync(abort).ConfigureAwait(false));
            events.PeerDisconnected(stream.Member);
        }
        finally
        {
            // The connection is removed even if the node throws an exception. Otherwise there could be no new one.
            _table.Remove(stream);
            stream.MarkEnded();
        }
    }

    private void LogEnd(PeerStream stream, ConnectionCloseReason closeReason)
    {
        if (closeReason.IsFault)
            TransportLog.BrokenOff(_logger, stream.Member, stream.Peer.Endpoint, closeReason.Reason);
        else
            TransportLog.Closed(_logger, stream.Member, stream.Peer.Endpoint, closeReason.Reason);
    }
}
