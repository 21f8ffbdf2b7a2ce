using System.Globalization;
using Microsoft.AspNetCore.Mvc;

namespace Catga.AspNetCore;

/// <summary>Converts results to HTTP responses, for minimal APIs and for controllers.</summary>
public static class HttpResultExtensions
{
    /// <summary>
    /// Returns the response with status 200, or 204 if the request has no response. Returns the error if the request
    /// failed, or if the response represents a failure as described in <see cref="IResultType"/>.
    /// </summary>
    /// <typeparam name="T">The response type.</typeparam>
    /// <param name="result">The result of the request.</param>
    /// <returns>The HTTP response.</returns>
    public static IResult ToHttpResult<T>(this CatgaResult<T> result) => HttpResponseMapper<T>.Default.Convert(result);

    /// <summary>
    /// Returns the HTTP response that a mapped endpoint of the request would return. Use this overload to apply the
    /// <see cref="RecognizeResultTypeAttribute"/> of the request.
    /// </summary>
    /// <typeparam name="T">The response type.</typeparam>
    /// <param name="result">The result of the request.</param>
    /// <param name="requestType">The type of the request.</param>
    /// <returns>The HTTP response.</returns>
    public static IResult ToHttpResult<T>(this CatgaResult<T> result, Type requestType)
    {
        ArgumentNullException.ThrowIfNull(requestType);
        return new HttpResponseMapper<T>(requestType).Convert(result);
    }

    /// <summary>Returns the HTTP response that a function creates, or the error if the request failed.</summary>
    /// <typeparam name="T">The response type.</typeparam>
    /// <param name="result">The result of the request.</param>
    /// <param name="success">Creates the HTTP response, for example <c>TypedResults.Created</c>.</param>
    /// <returns>The HTTP response.</returns>
    public static IResult ToHttpResult<T>(this CatgaResult<T> result, Func<T, IResult> success) =>
        result.Match(success, ToHttpResult);

    /// <summary>
    /// Returns an error as ProblemDetails, with its code in <c>code</c> and the invalid fields in <c>errors</c>. Fields
    /// use their JSON names.
    /// </summary>
    /// <param name="error">The error. <see cref="CatgaHttpOptions"/> determines its status.</param>
    /// <returns>The HTTP response.</returns>
    public static IResult ToHttpResult(this CatgaError error) => new ErrorResult(error, ownCodes: null);

    /// <summary>Returns ProblemDetails that also list the error codes of another library.</summary>
    internal static IResult ToProblem(this CatgaError error, string[] ownCodes) => new ErrorResult(error, ownCodes);

    private sealed class ErrorResult(CatgaError error, string[]? ownCodes) : IResult
    {
        public Task ExecuteAsync(HttpContext httpContext)
        {
            CatgaHttpOptions options =
                httpContext.RequestServices.GetRequiredService<IOptions<CatgaHttpOptions>>().Value;
            ProblemDetails problem = new()
            {
                Status = options.StatusOf(error),
                Detail = error.Message,
                Extensions = { ["code"] = error.Code },
            };
            if (ownCodes is not null)
                problem.Extensions["errorCodes"] = ownCodes;
            if (error.Details is not null)
            {
                Type? request = httpContext.GetEndpoint()?.Metadata.GetMetadata<EndpointRequestPipeline>()?.Request;
                problem.Extensions["errors"] = ErrorFieldNames.Convert(error.Details, request, httpContext);
            }

            options.CustomizeProblem?.Invoke(httpContext, error, problem);
            if (problem.Status == StatusCodes.Status503ServiceUnavailable)
            {
                httpContext.Response.Headers.RetryAfter =
                    options.RetryAfterSeconds.ToString(CultureInfo.InvariantCulture);
            }

            return TypedResults.Problem(problem).ExecuteAsync(httpContext);
        }
    }
}
