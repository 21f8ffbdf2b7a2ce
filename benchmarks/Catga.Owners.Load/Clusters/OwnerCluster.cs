using Catga.Owners.Load.Node;
using Catga.Raft.Load.Clusters;

namespace Catga.Owners.Load.Clusters;

/// <summary>The three processes of one side.</summary>
internal sealed class OwnerCluster(string side, NodeProcess[] nodes) : IAsyncDisposable
{
    public const int Size = 3;

    private readonly List<NodeProcess> _alive = [.. nodes];

    public string Side => side;

    /// <summary>The nodes that have not been killed.</summary>
    public IReadOnlyList<NodeProcess> Nodes => _alive;

    public TimeSpan ReadProcessorTime() => new(_alive.Sum(node => node.ReadProcessorTime().Ticks));

    /// <summary>Returns the keys that belong to a node when the keys are spread evenly.</summary>
    public IEnumerable<string> ShareOf(NodeProcess node, string[] keys)
    {
        int position = Array.IndexOf(nodes, node);
        return keys.Where((_, index) => index % Size == position);
    }

    /// <summary>Lets each node acquire its share of the keys at once, and returns the number of failures.</summary>
    public Task<int> AcquireAsync(string[] keys, bool mustBeLocal = false) =>
        SumAsync(node => node.AcquireAsync(ShareOf(node, keys), mustBeLocal));

    public Task ReleaseAsync(string[] keys) =>
        SumAsync(node => node.PostAsync<int>(NodePaths.Release, ShareOf(node, keys)));

    /// <summary>Counts the claims that have ended on the nodes that are alive.</summary>
    public Task<int> CountLostAsync(string[] keys) =>
        SumAsync(node => node.PostAsync<int>(NodePaths.Lost, ShareOf(node, keys)));

    /// <summary>Waits for a leader. Orleans has none, so its first node is returned.</summary>
    public Task<NodeProcess> FindLeaderAsync() => side == ComparedClusters.Orleans
        ? Task.FromResult(_alive[0])
        : Polling.UntilAsync("a node leads", AskForLeaderAsync, CancellationToken.None);

    public async Task<NodeProcess[]> FindFollowersAsync() => [.. _alive.Except([await FindLeaderAsync()])];

    public ValueTask KillAsync(NodeProcess node)
    {
        _alive.Remove(node);
        return node.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        while (_alive is [NodeProcess node, ..])
            await KillAsync(node);
    }

    private async Task<int> SumAsync(Func<NodeProcess, Task<int>> ask) =>
        (await Task.WhenAll(_alive.Select(ask))).Sum();

    private async Task<NodeProcess?> AskForLeaderAsync()
    {
        foreach (NodeProcess node in _alive)
        {
            if ((await node.GetAsync<NodeReadiness>(NodePaths.Status)).IsLeader)
                return node;
        }

        return null;
    }
}
