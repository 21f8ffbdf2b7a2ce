namespace Catga;

/// <summary>Creates results. The compiler infers the type of the response.</summary>
public static class CatgaResult
{
    /// <summary>Creates a successful result for a request that has no response.</summary>
    /// <returns>A success.</returns>
    public static CatgaResult<Unit> Success() => CatgaResult<Unit>.Success(Unit.Value);

    /// <summary>
    /// Creates a successful result. Use it when the response type is an interface. Otherwise, return the value itself.
    /// </summary>
    /// <typeparam name="T">The type of the response.</typeparam>
    /// <param name="value">The response.</param>
    /// <returns>A success.</returns>
    public static CatgaResult<T> Success<T>(T value) => CatgaResult<T>.Success(value);

    /// <summary>Creates a failed result.</summary>
    /// <typeparam name="T">The type of the response that the request would have had.</typeparam>
    /// <param name="error">Why the request failed.</param>
    /// <returns>A failure.</returns>
    public static CatgaResult<T> Failure<T>(CatgaError error) => CatgaResult<T>.Failure(error);
}
