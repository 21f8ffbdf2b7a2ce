using Catga.Dispatch;
using Catga.ResultTypes;
using Catga.Startup;

namespace Catga.AspNetCore;

/// <summary>Writes a failed result type for <c>ToHttpResult()</c>, which does not know the request.</summary>
/// <remarks>
/// The opt-out of an assembly applies if it covers all requests with this response type. The opt-out of one request
/// does not: a login uses it to save a wrong password, and its clients may rely on the status 401.
/// </remarks>
internal sealed class ResultTypeFailureResponse<TResponse>(TResponse response, CatgaError error) : IResult
{
    public Task ExecuteAsync(HttpContext httpContext)
    {
        ResultType kind = ResultType.For<TResponse>.Type!;
        Type[] requests =
        [
            .. from route in httpContext.RequestServices.GetService<RouteCatalog>()?.Routes.OfType<HandlerRoute>() ?? []
               where route.HandlerService.GenericTypeArguments[1] == typeof(TResponse)
               select route.MessageType,
        ];

        // The other libraries have getters that throw for a failure, so the serializer cannot write it.
        if (kind is ErrorOrResult or ArdalisResult && requests.Length > 0 && requests.All(HasOptOutOfAssembly))
        {
            // WholeObject asks for this response. An application can also opt out only to save its changes.
            if (requests.Any(each => ResultType.FindAttribute(each) is not { Http: ResultTypeHttpMode.WholeObject }))
            {
                Warn(
                    httpContext,
                    "returned 200 for a failure in a result type, because ToHttpResult() applies [assembly: "
                    + "RecognizeResultType(false)]. To return an error status, such as 401 for a refused login, use "
                    + "result.FindError()?.ToHttpResult() ?? result.ToHttpResult(). To confirm the status 200, pass "
                    + "the request's type to ToHttpResult.");
            }

            return TypedResults.Ok(response).ExecuteAsync(httpContext);
        }

        if (requests.Select(ResultType.FindAttribute).Any(each => each is null ? !kind.IsDeclared : IsOptOut(each)))
        {
            Warn(
                httpContext,
                "returned problem details for a failure in a result type, because ToHttpResult() does not know the "
                + "request. To apply the request's [RecognizeResultType], pass its type to ToHttpResult. To return 200 "
                + "and the whole object, call ToHttpResult(TypedResults.Ok).");
        }

        return error.ToHttpResult().ExecuteAsync(httpContext);
    }

    private static void Warn(HttpContext context, string text) =>
        context.RequestServices.GetService<RuntimeWarnings>()?.Warn(
            WarningCode.ResultWithoutRequest, $"{context.GetEndpoint()?.DisplayName ?? "An endpoint"} {text}");

    private static bool HasOptOutOfAssembly(Type request) => IsOptOut(ResultType.FindAttribute(request))
        && IsOptOut(AttributeReader.Find<RecognizeResultTypeAttribute>(request.Assembly));

    private static bool IsOptOut(RecognizeResultTypeAttribute? choice) =>
        HttpResponseMapper<TResponse>.WantsWholeObject(choice);
}
