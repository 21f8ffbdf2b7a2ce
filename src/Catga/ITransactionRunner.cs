namespace Catga;

/// <summary>Runs handlers with <see cref="TransactionalAttribute"/> in a transaction.</summary>
/// <remarks>
/// The package that stores the data registers this service, for example with <c>AddCatgaEntityFramework</c> or
/// <c>AddReplicatedStore</c>.
/// </remarks>
public interface ITransactionRunner
{
    /// <summary>
    /// Opens a transaction, calls the handler, and commits if the handler succeeds. Otherwise, it rolls back all
    /// changes.
    /// </summary>
    /// <typeparam name="TState">The type of <paramref name="state"/>.</typeparam>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="requestType">The type of the request.</param>
    /// <param name="handler">Calls the handler. It may be called again after a conflict.</param>
    /// <param name="state">The first argument of <paramref name="handler"/>.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The result of the handler, or the reason why the transaction could not be committed.</returns>
    ValueTask<CatgaResult<TResponse>> RunAsync<TState, TResponse>(
        Type requestType,
        Func<TState, CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        TState state,
        CancellationToken cancellationToken);
}

/// <summary>The state with which a request's behavior calls <see cref="ITransactionRunner"/>.</summary>
internal interface IHasRequest
{
    object? Request { get; }
}
