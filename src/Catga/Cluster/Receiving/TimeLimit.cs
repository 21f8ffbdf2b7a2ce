namespace Catga.Cluster.Receiving;

/// <summary>Cancels the handlers of a message that take too long.</summary>
internal static class TimeLimit
{
    /// <summary>Runs the handlers.</summary>
    /// <param name="limit">How long they can take.</param>
    /// <param name="clock">Measures the time.</param>
    /// <param name="handle">Calls the handlers.</param>
    /// <param name="cancellationToken">Cancelled when this process stops receiving.</param>
    /// <returns>The result of the handlers, or the error <see cref="CatgaErrorCodes.TimedOut"/>.</returns>
    internal static async ValueTask<CatgaResult<T>> ApplyAsync<T>(
        TimeSpan limit,
        TimeProvider clock,
        Func<CancellationToken, ValueTask<CatgaResult<T>>> handle,
        CancellationToken cancellationToken)
    {
        using CancellationTokenSource deadline = new(limit, clock);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            return await handle(either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
            when (deadline.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            return new CatgaError(
                CatgaErrorCodes.TimedOut, $"The handler was cancelled, because it took longer than {limit}.");
        }
    }
}
