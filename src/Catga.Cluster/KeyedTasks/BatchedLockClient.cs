using Catga.Cluster.Engines;
using Catga.Cluster.Locks;

namespace Catga.Cluster.KeyedTasks;

/// <summary>Finds the holders of keys and claims, and tells the other nodes when keys become free.</summary>
[Lifetime(ServiceLifetime.Singleton)]
internal sealed class BatchedLockClient(LockClient client, IClusterMessenger messenger, IClusterEngine engine)
    : IBatchedLockClient, IRequestHandler<KeysReleased>
{
    private static readonly TimeSpan NotifyTimeout = TimeSpan.FromMilliseconds(500);

    private readonly ChangeSignal _lockReleased = new();
    private volatile CachedHolders _cachedHolders = new(Digest: null, KeyHolders.Read([]));

    public Task NextRelease => _lockReleased.Next;

    private string Node => engine.Status.NodeId;

    public ValueTask<CatgaResult<Unit>> HandleAsync(KeysReleased request, CancellationToken cancellationToken)
    {
        _lockReleased.Fire();
        return new(CatgaResult.Success());
    }

    public async Task<CatgaResult<KeyHoldersSnapshot>> ReadAsync(CancellationToken cancellationToken)
    {
        CachedHolders known = _cachedHolders;
        CatgaResult<HolderList> answer =
            await QueryAsync(new ListHolders(known.Digest), cancellationToken).ConfigureAwait(false);
        if (!answer.TryGetValue(out HolderList? list, out CatgaError? error))
            return error;

        if (list.ByNode is not null)
            _cachedHolders = known = new(list.Digest, KeyHolders.Read(list.ByNode));
        return new KeyHoldersSnapshot(known.Tasks, list.IsInGracePeriod);
    }

    public Task<CatgaResult<KeyHolder>> FindAsync(FindHolder query, CancellationToken cancellationToken) =>
        QueryAsync(query, cancellationToken);

    public async Task<CatgaResult<KeyHolder>[]> FindAllAsync(FindHolder[] queries, CancellationToken cancellationToken)
    {
        CatgaResult<KeyHolder[]> answer =
            await QueryAsync(new FindHolders(queries), cancellationToken).ConfigureAwait(false);
        return answer.TryGetValue(out KeyHolder[]? holders, out CatgaError? error)
            ? Array.ConvertAll(holders, CatgaResult.Success)
            : Array.ConvertAll(queries, _ => (CatgaResult<KeyHolder>)error);
    }

    public Task<CatgaResult<ClaimsOfNode[]>> ListClaimsAsync(CancellationToken cancellationToken) =>
        QueryAsync(new ListClaims(), cancellationToken);

    public Task<LockLease?[]> TryTakeAsync(
        IReadOnlyList<string> resources, CancellationToken cancellationToken) =>
        client.TryTakeAsync(resources, cancellationToken);

    public async Task ReleaseAsync(IReadOnlyList<LockLease> locks, CancellationToken cancellationToken)
    {
        BatchedLock[] released = await client.ReleaseAsync(locks, cancellationToken).ConfigureAwait(false);
        if (Array.Exists(released, each => HolderList.IsKeyedTaskLock(each.Resource)))
            await NotifyOthersAsync(cancellationToken).ConfigureAwait(false);
    }

    public Task NotifyAsync(CancellationToken cancellationToken)
    {
        _lockReleased.Fire();
        return NotifyOthersAsync(cancellationToken);
    }

    private async Task NotifyOthersAsync(CancellationToken cancellationToken) =>
        await Task.WhenAll(_cachedHolders.Tasks.Values.SelectMany(task => task.Nodes).Distinct().Except([Node]).Select(
            node => client.AskAsync<Unit>(
                async token =>
                    (await messenger.SendToNodeAsync(node, new KeysReleased(), token).ConfigureAwait(false)).Result,
                NotifyTimeout,
                cancellationToken))).ConfigureAwait(false);

    // Every application's dashboard also sends these queries, so they bypass any custom forwarder.
    private Task<CatgaResult<T>> QueryAsync<T>(IQuery<T> query, CancellationToken cancellationToken) =>
        client.AskAsync<T>(
            async token => (await messenger.SendToLeaderAsync(query, token).ConfigureAwait(false)).Result,
            LockClient.RequestTimeout,
            cancellationToken);

    private sealed record CachedHolders(long? Digest, IReadOnlyDictionary<string, KeyHolders> Tasks);
}
