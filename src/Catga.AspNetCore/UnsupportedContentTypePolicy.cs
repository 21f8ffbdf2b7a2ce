using Catga.AspNetCore.Binding;
using Microsoft.AspNetCore.Routing.Matching;

namespace Catga.AspNetCore;

/// <summary>Adds an explanation to the empty 415 response with which routing rejects a content type.</summary>
/// <remarks>
/// Routing replaces the endpoints of such a request with one that has no metadata. This policy therefore records their
/// content types one step earlier. It never changes which endpoint is selected.
/// </remarks>
internal sealed class UnsupportedContentTypePolicy : MatcherPolicy, INodeBuilderPolicy, IStartupFilter
{
    // After the HTTP method (-1000), and before the content type (-100).
    public override int Order => -101;

    /// <summary>Returns the explanation, or null unless routing has rejected the content type.</summary>
    internal static string? FindExplanation(HttpContext context) =>
        context.Response.StatusCode == StatusCodes.Status415UnsupportedMediaType
        && context.GetEndpoint() is not (null or RouteEndpoint)
        && context.Features.Get<AcceptedTypes>() is { } accepted
            ? ContentTypeError.Explain(context.Request, accepted.Types)
            : null;

    public bool AppliesToEndpoints(IReadOnlyList<Endpoint> endpoints) => endpoints.Any(endpoint =>
        endpoint.Metadata.GetMetadata<EndpointRequestPipeline>() is not null
        && ContentTypeError.TypesOf(endpoint).Count > 0);

    public IReadOnlyList<PolicyNodeEdge> GetEdges(IReadOnlyList<Endpoint> endpoints) =>
        [new(endpoints.SelectMany(ContentTypeError.TypesOf).Distinct().ToArray(), [.. endpoints])];

    public PolicyJumpTable BuildJumpTable(int exitDestination, IReadOnlyList<PolicyJumpTableEdge> edges) =>
        new AcceptedTypes((string[])edges[0].State, edges[0].Destination);

    // The application's own middleware runs inside this one, so it can still write its own response.
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        application.Use(following => context =>
            context.Request.ContentType is null ? following(context) : ExplainAsync(context, following));
        next(application);
    };

    private static async Task ExplainAsync(HttpContext context, RequestDelegate following)
    {
        await following(context).ConfigureAwait(false);
        if (context.Response is { HasStarted: false, ContentType: null, ContentLength: null }
            && FindExplanation(context) is { } explanation)
        {
            await TypedResults.Problem(explanation, statusCode: StatusCodes.Status415UnsupportedMediaType)
                .ExecuteAsync(context).ConfigureAwait(false);
        }
    }

    private sealed class AcceptedTypes(string[] types, int destination) : PolicyJumpTable
    {
        internal string[] Types => types;

        public override int GetDestination(HttpContext httpContext)
        {
            httpContext.Features.Set(this);
            return destination;
        }
    }
}
