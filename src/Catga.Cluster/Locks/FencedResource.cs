namespace Catga.Cluster.Locks;

/// <summary>
/// Protects a resource in this process from callers whose lock has expired. It remembers the newest fencing token and
/// rejects older ones.
/// </summary>
/// <remarks>
/// For data in a database, store the token with the data and compare it in the same transaction. For data in the
/// replicated store, use <c>CheckFence</c>.
/// </remarks>
/// <param name="name">The name of the resource, for error messages.</param>
public sealed class FencedResource(string name)
{
    private readonly Lock _lock = new();
    private FencingToken _newest = new(long.MinValue);

    /// <summary>
    /// Runs an operation on the resource, unless a newer token has already been used. Only one caller runs at a time.
    /// </summary>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="token">The fencing token of the lock or of the leader.</param>
    /// <param name="work">The operation. Keep it short, because it blocks other callers.</param>
    /// <returns>
    /// The result of <paramref name="work"/>, or an error with the code <see cref="CatgaErrorCodes.Fenced"/> if it was
    /// not called.
    /// </returns>
    public CatgaResult<T> Use<T>(FencingToken token, Func<T> work)
    {
        ArgumentNullException.ThrowIfNull(work);
        lock (_lock)
        {
            if (token < _newest)
                return CreateError(name, token, _newest);
            _newest = token;
            return work();
        }
    }

    /// <summary>Creates the error for a token that is too old.</summary>
    internal static CatgaError CreateError(string name, FencingToken token, FencingToken newest) => new(
        CatgaErrorCodes.Fenced,
        $"The fencing token {token} is too old for {name}, because {newest} has already been used.");
}
