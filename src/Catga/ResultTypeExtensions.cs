using Catga.ResultTypes;

namespace Catga;

/// <summary>Detects failures in other libraries' result types and in any <see cref="IResultType"/>.</summary>
public static class ResultTypeExtensions
{
    /// <summary>Returns the result's error, or the response's error if the response itself is a failure.</summary>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="result">The result that a handler returned.</param>
    /// <param name="requestType">
    /// The request type, whose <see cref="RecognizeResultTypeAttribute"/> is then applied.
    /// </param>
    /// <returns>The error; null if the request succeeded.</returns>
    public static CatgaError? FindError<TResponse>(this CatgaResult<TResponse> result, Type? requestType = null) =>
        result.Error ?? (ResultType.For<TResponse>.FindError(result.Value) is { } error
            && ResultType.FindChoice(requestType) != false ? error : null);

    /// <summary>Returns the response, and throws if the request has failed or the response is a failure.</summary>
    /// <remarks>It also throws for a request with <c>[RecognizeResultType(false)]</c>.</remarks>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="result">The result of the request.</param>
    /// <returns>The response, such as an <c>ErrorOr&lt;T&gt;</c> that has a value.</returns>
    /// <exception cref="CatgaException"><see cref="FindError"/> found an error.</exception>
    public static TResponse GetSuccessOrThrow<TResponse>(this CatgaResult<TResponse> result) =>
        result.FindError() is { } error ? throw new CatgaException(error) : result.Value;

    /// <summary>Awaits a request, and calls <see cref="GetSuccessOrThrow"/> on its result.</summary>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="sending">The task that <c>SendAsync</c> or a handler returned.</param>
    /// <returns>The response.</returns>
    /// <exception cref="CatgaException"><see cref="FindError"/> found an error.</exception>
    public static async Task<TResponse> GetSuccessOrThrowAsync<TResponse>(
        this ValueTask<CatgaResult<TResponse>> sending) => (await sending.ConfigureAwait(false)).GetSuccessOrThrow();
}
