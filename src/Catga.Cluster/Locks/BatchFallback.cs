namespace Catga.Cluster.Locks;

/// <summary>Sends requests as one message, or one by one to a node whose release does not know that message.</summary>
internal static class BatchFallback
{
    /// <summary>How many single requests are sent at a time. Renewals would wait behind more.</summary>
    public const int MaxSingleRequests = 100;

    /// <summary>Returns the result of each request, in the same order.</summary>
    public static async Task<CatgaResult<TResponse>[]> SendAsync<TRequest, TResponse>(
        TRequest[] requests,
        Func<TRequest[], Task<CatgaResult<TResponse[]>>> sendAll,
        Func<TRequest, Task<CatgaResult<TResponse>>> sendOne)
    {
        if (requests.Length > 1)
        {
            CatgaResult<TResponse[]> all = await sendAll(requests).ConfigureAwait(false);
            if (all.TryGetValue(out TResponse[]? responses, out CatgaError? error))
                return Array.ConvertAll(responses, CatgaResult.Success);
            if (error.Code != ClusterErrorCodes.UnknownMessage)
                return Array.ConvertAll(requests, _ => (CatgaResult<TResponse>)error);
        }

        List<CatgaResult<TResponse>> results = [];
        foreach (TRequest[] part in requests.Chunk(MaxSingleRequests))
            results.AddRange(await Task.WhenAll(part.Select(sendOne)).ConfigureAwait(false));
        return [.. results];
    }
}
