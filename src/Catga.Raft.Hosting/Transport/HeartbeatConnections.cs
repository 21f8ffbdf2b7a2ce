using System.Collections.Concurrent;
using Catga.Raft.Hosting.Formation;

namespace Catga.Raft.Hosting.Transport;

/// <summary>Keeps a leader and its followers in contact while the thread pool of one of them is starved.</summary>
/// <remarks>
/// The main connection needs the thread pools of both nodes. So each node also opens a heartbeat connection to each
/// peer, and serves its end on dedicated threads. While the main connection is silent or busy with data on a slow link,
/// pings use both of these.
/// </remarks>
internal sealed class HeartbeatConnections(RaftTransportOptions options, TimeProvider clock)
{
    // Only the hello of a heartbeat connection has this key, and only nodes that have offered one receive it.
    private const string MetadataKey = "catga-raft:spare-connection";

    private static readonly TimeSpan RedialDelay = TimeSpan.FromSeconds(1);

    // A leader that cannot replicate for this long must yield to another node.
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<(NodeId Node, bool IsDialledHere), HeartbeatConnection>
        _heartbeatConnections = new();

    // The latest main connection of each peer, also after it has ended.
    private readonly ConcurrentDictionary<NodeId, PeerStream> _mains = new();
    private volatile bool _isClosed;

    public static bool IsHeartbeatHello(PeerHello hello) => hello.Metadata.ContainsKey(MetadataKey);

    public static PeerHello AsHeartbeatHello(PeerHello hello) =>
        hello with { Metadata = new Dictionary<string, string>(StringComparer.Ordinal) { [MetadataKey] = "" } };

    /// <summary>Accepts the heartbeat connection of a member whose main connection has been accepted.</summary>
    public PeerCheckResult Check(PeerHello peer) =>
        !_isClosed && _mains.GetValueOrDefault(peer.Self.Node)?.Member == peer.Self
            ? PeerCheckResult.Accepted
            : PeerCheckResult.Duplicate;

    public void AddMain(PeerStream main) => _mains[main.Member.Node] = main;

    /// <summary>Keeps a heartbeat connection open for as long as the main connection lasts.</summary>
    public async Task KeepAsync(PeerStream main, Func<Uri, Task> dial)
    {
        await Task.WhenAny(main.OffersHeartbeatConnection, main.Ended).ConfigureAwait(false);
        while (!main.Ended.IsCompleted && !_isClosed && options.HeartbeatFallbackAfter is not null)
        {
            // The main connection reports why a peer cannot be reached.
            await dial(main.DialledUri ?? main.Peer.Endpoint).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await main.Ended.WaitAsync(RedialDelay, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Uses a connection in place of the former one, and returns when it has ended.</summary>
    public async Task RunAsync(HeartbeatConnection spare)
    {
        (NodeId, bool) key = (spare.Peer.Self.Node, spare.IsDialledHere);
        HeartbeatConnection? former;
        lock (_heartbeatConnections)
        {
            former = _heartbeatConnections.GetValueOrDefault(key);
            _heartbeatConnections[key] = spare;
        }

        former?.Close();
        if (_isClosed)
            spare.Close();
        await spare.RunAsync().ConfigureAwait(false);
        _heartbeatConnections.TryRemove(KeyValuePair.Create(key, spare));
    }

    /// <summary>Sends the part of a message that renews the leader's lease, if the message may be stuck.</summary>
    public void SendPing(MemberId to, RaftMessage message)
    {
        RaftMessage? ping = message switch
        {
            PingReply => message,
            Ping { IsUrgent: true } when FindSilence(to) is not null => message,
            Ping when IsSilent(to) => message,
            AppendEntries append when IsSilent(to) => new Ping(append.Term, append.Round),
            _ => null,
        };
        if (ping is null)
            return;

        foreach (bool isDialledHere in (ReadOnlySpan<bool>)[true, false])
        {
            if (_heartbeatConnections.TryGetValue((to.Node, isDialledHere), out HeartbeatConnection? spare)
                && spare.Peer.Self == to)
                spare.Send(ping);
        }
    }

    /// <summary>Closes the heartbeat connections of peers that this node no longer wants.</summary>
    public void Close(Func<PeerStream, bool> isUnwanted)
    {
        foreach (PeerStream main in _mains.Values.Where(isUnwanted))
            _mains.TryRemove(KeyValuePair.Create(main.Member.Node, main));
        foreach (HeartbeatConnection spare in
            _heartbeatConnections.Values.Where(spare => !_mains.ContainsKey(spare.Peer.Self.Node)))
            spare.Close();
    }

    public void CloseAll()
    {
        _isClosed = true;
        Close(static _ => true);
    }

    private bool IsSilent(MemberId peer) => FindSilence(peer) > options.HeartbeatFallbackAfter;

    private TimeSpan? FindSilence(MemberId peer) =>
        _mains.GetValueOrDefault(peer.Node)?.Silence is { } silence && silence < MaxSilence ? silence : null;
}
