using System.Collections.Concurrent;
using Catga.Cluster.Locks;

namespace Catga.Cluster.Owners;

/// <summary>Asks nodes to release keys for newer claims, with one request for all that wait for a node.</summary>
internal sealed class ClaimYieldBatcher(IClusterMessenger messenger)
{
    // With the longest keys, a batch still fits into a request between nodes.
    private const int MaxPerBatch = 500;

    // A response can wait for a handler that ignores its token, which must not delay the next claims.
    private const int MaxRequestsPerNode = 4;

    private readonly ConcurrentDictionary<string, CallBatcher<Func<YieldKey>, CatgaResult<bool>>> _batchers =
        new(StringComparer.Ordinal);

    /// <summary>Asks a node to release a key.</summary>
    /// <param name="node">The node that holds the key.</param>
    /// <param name="createRequest">Called when the request is sent, so that it has the current age.</param>
    /// <param name="cancellationToken">Canceled when the claim stops waiting.</param>
    /// <returns>Whether the node has released the key; null if it has not responded.</returns>
    public async Task<bool?> AskAsync(string node, Func<YieldKey> createRequest, CancellationToken cancellationToken)
    {
        Task<CatgaResult<bool>> asking = _batchers.GetOrAdd(node, CreateBatcher)
            .AddAsync(createRequest, cancellationToken).WaitAsync(cancellationToken);
        await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asking.IsCompletedSuccessfully
            && (await asking.ConfigureAwait(false)).TryGetValue(out bool hasYielded, out _) ? hasYielded : null;
    }

    private CallBatcher<Func<YieldKey>, CatgaResult<bool>> CreateBatcher(string node) => new(
        MaxPerBatch,
        MaxRequestsPerNode,
        (requests, token) => BatchFallback.SendAsync(
            requests,
            all => SendAsync(node, new YieldKeys(Array.ConvertAll(all, static create => create())), token),
            create => SendAsync(node, create(), token)));

    private async Task<CatgaResult<T>> SendAsync<T>(
        string node, IRequest<T> request, CancellationToken cancellationToken) =>
        (await messenger.SendToNodeAsync(node, request, cancellationToken).ConfigureAwait(false)).Result;
}
