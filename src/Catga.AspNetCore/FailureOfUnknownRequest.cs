using Catga.Dispatch;
using Catga.ResultTypes;
using Catga.Starting;

namespace Catga.AspNetCore;

/// <summary>Answers a failure in a result type for <c>ToHttpResult()</c>, which does not know the request.</summary>
/// <remarks>
/// The opt-out of an assembly applies if it covers all requests with this response type. The opt-out of one request
/// does not: a login uses it to save a wrong password, and its clients may rely on the status 401.
/// </remarks>
internal sealed class FailureOfUnknownRequest<TResponse>(TResponse response, CatgaError error) : IResult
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
            return TypedResults.Ok(response).ExecuteAsync(httpContext);

        if (requests.Select(ResultType.FindAttribute).Any(each => each is null ? !kind.IsDeclared : IsOptOut(each)))
        {
            httpContext.RequestServices.GetService<Pitfalls>()?.Warn(
                WarningCode.ResultWithoutRequest,
                $"{httpContext.GetEndpoint()?.DisplayName ?? "An endpoint"} returned problem details for a failure in "
                + "a result type, because ToHttpResult() does not know the request. To apply the request's "
                + "[RecognizeResultType], pass its type to ToHttpResult. To return 200 and the whole object, call "
                + "ToHttpResult(TypedResults.Ok).");
        }

        return error.ToHttpResult().ExecuteAsync(httpContext);
    }

    private static bool HasOptOutOfAssembly(Type request) => IsOptOut(ResultType.FindAttribute(request))
        && IsOptOut(Attributes.Find<RecognizeResultTypeAttribute>(request.Assembly));

    private static bool IsOptOut(RecognizeResultTypeAttribute? choice) =>
        ResponseRules<TResponse>.WantsWholeObject(choice);
}
