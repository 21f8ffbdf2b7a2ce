using System.Collections.Concurrent;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Runtime;
using Catga.Raft.Hosting.Transport;

namespace Catga.Raft.Tests.Hosting.Fakes;

/// <summary>
/// An in-process network of ordered streams, which can be disconnected or silently drop all messages.
/// </summary>
internal sealed class InMemoryPeerNetwork : IDisposable
{
    private readonly ConcurrentQueue<string> _refusals = new();
    private readonly SerialThread _thread;
    private readonly Timer _redial;
    private readonly List<InMemoryNetworkTransport> _running = [];
    private readonly HashSet<(InMemoryNetworkTransport, InMemoryNetworkTransport)> _open = [];
    private readonly HashSet<Uri> _silent = [];
    private readonly HashSet<Uri> _cut = [];

    public InMemoryPeerNetwork()
    {
        _thread = new SerialThread("hub", exception => _refusals.Enqueue(exception.ToString()), TimeProvider.System);
        _redial = new Timer(_ => _thread.Post(Dial), state: null, dueTime: 10, period: 10);
    }

    /// <summary>Which messages get lost on their way to a member.</summary>
    public Func<MemberId, RaftMessage, bool> Loses { get; set; } = (_, _) => false;

    /// <summary>The reasons for which peers rejected each other.</summary>
    public IReadOnlyCollection<string> Refusals => _refusals;

    public InMemoryNetworkTransport NewTransport(Uri endpoint) => new(this, endpoint);

    /// <summary>Drops all messages to and from a node, but keeps its streams open.</summary>
    public void Silence(Uri endpoint) => _thread.Post(() => _silent.Add(endpoint));

    public void EndSilence(Uri endpoint) => _thread.Post(() => _silent.Remove(endpoint));

    /// <summary>Closes the streams of a node and prevents new ones.</summary>
    public void Cut(Uri endpoint) => _thread.Post(() =>
    {
        _cut.Add(endpoint);
        foreach ((InMemoryNetworkTransport one, InMemoryNetworkTransport other) in _open.ToArray())
        {
            if (one.Endpoint == endpoint || other.Endpoint == endpoint)
                Close(one, other);
        }
    });

    public void Mend(Uri endpoint) => _thread.Post(() => _cut.Remove(endpoint));

    public void Dispose()
    {
        _redial.Dispose();
        _thread.Abandon();
    }

    internal void Start(InMemoryNetworkTransport transport) => _thread.Post(() => _running.Add(transport));

    internal void Stop(InMemoryNetworkTransport transport, TaskCompletionSource stopped) => _thread.Post(() =>
    {
        _running.Remove(transport);
        foreach ((InMemoryNetworkTransport one, InMemoryNetworkTransport other) in _open.ToArray())
        {
            if (one == transport || other == transport)
                Close(one, other);
        }

        stopped.SetResult();
    });

    internal void Deliver(InMemoryNetworkTransport from, MemberId to, Action<ITransportEvents, MemberId> message) => _thread.Post(() =>
    {
        InMemoryNetworkTransport? receiver = _running.Find(one => one.Self == to && IsOpen(from, one));
        if (receiver is null || !_running.Contains(from) || IsSilent(from) || IsSilent(receiver))
            return;
        message(receiver.Events!, from.Self);
    });

    internal void Refuse(InMemoryNetworkTransport from, MemberId peer, string reason) => _thread.Post(() =>
    {
        _refusals.Enqueue(reason);
        if (_running.Find(one => one.Self == peer) is { } other)
            Close(from, other);
    });

    private void Dial()
    {
        foreach (InMemoryNetworkTransport one in _running.ToArray())
        {
            foreach (InMemoryNetworkTransport other in _running.Where(other => one.Peers.Contains(other.Endpoint)).ToArray())
            {
                if (one != other && !IsOpen(one, other) && !_cut.Contains(one.Endpoint) && !_cut.Contains(other.Endpoint))
                    Open(one, other);
            }
        }
    }

    private void Open(InMemoryNetworkTransport one, InMemoryNetworkTransport other)
    {
        PeerHello fromOne = one.Events!.DescribeSelf();
        PeerHello fromOther = other.Events!.DescribeSelf();
        if ((one.Events.CheckPeer(fromOther) ?? other.Events.CheckPeer(fromOne)) is { } reason)
        {
            _refusals.Enqueue(reason);
            return;
        }

        _open.Add((one, other));
        one.Events.PeerConnected(fromOther);
        other.Events.PeerConnected(fromOne);
    }

    private void Close(InMemoryNetworkTransport one, InMemoryNetworkTransport other)
    {
        if (!_open.Remove((one, other)) && !_open.Remove((other, one)))
            return;
        one.Events!.PeerDisconnected(other.Self);
        other.Events!.PeerDisconnected(one.Self);
    }

    private bool IsOpen(InMemoryNetworkTransport one, InMemoryNetworkTransport other) => _open.Contains((one, other)) || _open.Contains((other, one));

    private bool IsSilent(InMemoryNetworkTransport transport) => _silent.Contains(transport.Endpoint);
}
