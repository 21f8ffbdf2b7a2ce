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
}
