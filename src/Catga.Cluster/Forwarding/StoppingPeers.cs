namespace Catga.Cluster.Forwarding;

/// <summary>Keeps commands away from the processes that are about to close their servers.</summary>
/// <remarks>If a request meets a closing connection, its sender cannot know whether the commands have run.</remarks>
internal sealed class StoppingPeers
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Peer> _peers = new(StringComparer.Ordinal);

    public bool IsStopping(string process)
    {
        lock (_lock)
            return _peers.GetValueOrDefault(process)?.Drained is not null;
    }

    /// <summary>Counts a request until its response begins. Returns false if the process is stopping.</summary>
    public bool TryBeginRequest(string process)
    {
        lock (_lock)
        {
            Peer peer = Find(process);
            if (peer.Drained is null)
                peer.Requests++;
            return peer.Drained is null;
        }
    }

    public void EndRequest(string process)
    {
        lock (_lock)
        {
            Peer peer = Find(process);
            if (--peer.Requests == 0)
                peer.Drained?.TrySetResult();
        }
    }

    /// <summary>Allows no further requests to a process, and waits until it has received the earlier ones.</summary>
    public Task DrainAsync(string process)
    {
        lock (_lock)
        {
            Peer peer = Find(process);
            peer.Drained ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            if (peer.Requests == 0)
                peer.Drained.TrySetResult();
            return peer.Drained.Task;
        }
    }

    private Peer Find(string process) =>
        _peers.TryGetValue(process, out Peer? peer) ? peer : _peers[process] = new Peer();

    private sealed class Peer
    {
        public int Requests { get; set; }

        public TaskCompletionSource? Drained { get; set; }
    }
}
