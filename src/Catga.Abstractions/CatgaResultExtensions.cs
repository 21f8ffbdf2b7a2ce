namespace Catga;

/// <summary>Awaits a result for a caller that expects no failure, and needs a <see cref="Task"/>.</summary>
public static class CatgaResultExtensions
{
    /// <summary>Returns the response of a request.</summary>
    /// <typeparam name="T">The type of the response.</typeparam>
    /// <param name="sending">What <c>SendAsync</c> or a handler has returned.</param>
    /// <returns>The response.</returns>
    /// <exception cref="CatgaException">The request has failed.</exception>
    public static async Task<T> GetValueOrThrowAsync<T>(this ValueTask<CatgaResult<T>> sending) =>
        (await sending.ConfigureAwait(false)).GetValueOrThrow();

    /// <summary>Waits for a request that has no response.</summary>
    /// <param name="sending">What <c>SendAsync</c> or a handler has returned.</param>
    /// <returns>A task that ends with the request.</returns>
    /// <exception cref="CatgaException">The request has failed.</exception>
    public static Task ThrowIfFailedAsync(this ValueTask<CatgaResult<Unit>> sending) => sending.GetValueOrThrowAsync();
}
