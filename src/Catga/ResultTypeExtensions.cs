using Catga.ResultTypes;

namespace Catga;

/// <summary>Finds failures in the result types of other libraries, and in each <see cref="IResultType"/>.</summary>
public static class ResultTypeExtensions
{
    /// <summary>Returns the error of a result, or that of its response if this is a failure itself.</summary>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="result">What a handler has returned.</param>
    /// <param name="requestType">The request, whose <see cref="RecognizeResultTypeAttribute"/> then counts.</param>
    /// <returns>The error; null if the request has succeeded.</returns>
    public static CatgaError? FindError<TResponse>(this CatgaResult<TResponse> result, Type? requestType = null) =>
        result.Error ?? (ResultType.For<TResponse>.Type?.FindError(result.Value) is { } error
            && ResultType.FindChoice(requestType) != false ? error : null);

    /// <summary>Returns the response, and throws if the request has failed or the response is a failure.</summary>
    /// <remarks>It also throws for a request with <c>[RecognizeResultType(false)]</c>.</remarks>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="result">The result of the request.</param>
    /// <returns>The response, such as an <c>ErrorOr&lt;T&gt;</c> that has a value.</returns>
    /// <exception cref="CatgaException"><see cref="FindError"/> has found an error.</exception>
    public static TResponse GetSuccessOrThrow<TResponse>(this CatgaResult<TResponse> result) =>
        result.FindError() is { } error ? throw new CatgaException(error) : result.Value;

    /// <summary>Awaits a request, and calls <see cref="GetSuccessOrThrow"/> on its result.</summary>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="sending">What <c>SendAsync</c> or a handler has returned.</param>
    /// <returns>The response.</returns>
    /// <exception cref="CatgaException"><see cref="FindError"/> has found an error.</exception>
    public static async Task<TResponse> GetSuccessOrThrowAsync<TResponse>(
        this ValueTask<CatgaResult<TResponse>> sending) => (await sending.ConfigureAwait(false)).GetSuccessOrThrow();
}
