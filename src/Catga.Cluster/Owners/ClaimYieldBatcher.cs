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

    private readonly ConcurrentDictionary<string, CallBatcher<Func<YieldKey>, bool?>> _batchers =
        new(StringComparer.Ordinal);

    /// <summary>Asks a node to release a key.</summary>
    /// <param name="node">The node that holds the key.</param>
    /// <param name="createRequest">Called when the request is sent, so that it has the current age.</param>
    /// <param name="cancellationToken">Canceled when the claim stops waiting.</param>
    /// <returns>Whether the node has released the key; null if it has not responded.</returns>
    public async Task<bool?> AskAsync(string node, Func<YieldKey> createRequest, CancellationToken cancellationToken)
    {
        Task<bool?> asking = _batchers.GetOrAdd(node, CreateBatcher)
            .AddAsync(createRequest, cancellationToken).WaitAsync(cancellationToken);
        await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asking.IsCompletedSuccessfully ? await asking.ConfigureAwait(false) : null;
    }

    private CallBatcher<Func<YieldKey>, bool?> CreateBatcher(string node) =>
        new(MaxPerBatch, MaxRequestsPerNode, (requests, token) => SendAsync(node, requests, token));

    private async Task<bool?[]> SendAsync(string node, Func<YieldKey>[] requests, CancellationToken cancellationToken)
    {
        YieldKeys batch = new(Array.ConvertAll(requests, static create => create()));
        NodeAnswer<bool[]> answer =
            await messenger.SendToNodeAsync(node, batch, cancellationToken).ConfigureAwait(false);
        return answer.Result.TryGetValue(out bool[]? haveYielded, out _)
            ? Array.ConvertAll(haveYielded, static hasYielded => (bool?)hasYielded)
            : new bool?[requests.Length];
    }
}
