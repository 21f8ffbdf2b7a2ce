namespace Catga;

/// <summary>Awaits results for callers that expect success and need a <see cref="Task"/>.</summary>
public static class CatgaResultExtensions
{
    /// <summary>Returns the response of a request.</summary>
    /// <typeparam name="T">The type of the response.</typeparam>
    /// <param name="sending">The task that <c>SendAsync</c> or a handler returned.</param>
    /// <returns>The response.</returns>
    /// <exception cref="CatgaException">The request failed.</exception>
    public static Task<T> GetValueOrThrowAsync<T>(this ValueTask<CatgaResult<T>> sending) => ReadAsync(sending);

    /// <summary>Waits for a request that has no response.</summary>
    /// <param name="sending">The task that <c>SendAsync</c> or a handler returned.</param>
    /// <returns>A task that completes when the request completes.</returns>
    /// <exception cref="CatgaException">The request failed.</exception>
    public static Task ThrowIfFailedAsync(this ValueTask<CatgaResult<Unit>> sending) => ReadAsync(sending);

    private static async Task<T> ReadAsync<T>(ValueTask<CatgaResult<T>> sending) =>
        (await sending.ConfigureAwait(false)).GetValueOrThrow();
}
