using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Routing.Matching;

namespace Catga.Service.Web;

/// <summary>Warns when a middleware returns a 5xx for an unreadable request. Event IDs 1980 to 1989.</summary>
/// <remarks>Only routing lets a library run between the application's middleware and its endpoints.</remarks>
internal sealed partial class BadRequestDiagnosticPolicy(
    IOptions<RouteHandlerOptions> options, ILogger<BadRequestDiagnosticPolicy> logger)
    : MatcherPolicy, IEndpointSelectorPolicy
{
    private readonly ConditionalWeakTable<Endpoint, Endpoint> _wrappers = [];
    private readonly WarningDeduplicator _warnings = new();

    public override int Order => int.MaxValue;

    public bool AppliesToEndpoints(IReadOnlyList<Endpoint> endpoints) =>
        options.Value.ThrowOnBadRequest && endpoints.Any(BindsParameters);

    public Task ApplyAsync(HttpContext httpContext, CandidateSet candidates)
    {
        for (int index = 0; index < candidates.Count; index++)
        {
            CandidateState candidate = candidates[index];
            if (candidates.IsValidCandidate(index) && BindsParameters(candidate.Endpoint))
                candidates.ReplaceEndpoint(index, _wrappers.GetValue(candidate.Endpoint, Wrap), candidate.Values);
        }

        return Task.CompletedTask;
    }

    private static bool BindsParameters(Endpoint endpoint) =>
        endpoint is RouteEndpoint { RequestDelegate: not null } && endpoint.Metadata.GetMetadata<MethodInfo>() is { };

    [LoggerMessage(EventId = 1980, Level = LogLevel.Warning,
        Message = "Middleware responded to a malformed request to '{Endpoint}' with status {Status}. Catga enables "
            + "RouteHandlerOptions.ThrowOnBadRequest so that it can tell the client what is wrong. Let "
            + "BadHttpRequestException pass through your middleware, or set that option to false with PostConfigure")]
    private static partial void LogServerError(ILogger logger, string? endpoint, int status);

    private RouteEndpoint Wrap(Endpoint endpoint)
    {
        var route = (RouteEndpoint)endpoint;
        return new(each => RunAsync(route, each), route.RoutePattern, route.Order, route.Metadata, route.DisplayName);
    }

    private async Task RunAsync(Endpoint endpoint, HttpContext context)
    {
        try
        {
            await endpoint.RequestDelegate!(context).ConfigureAwait(false);
        }
        catch (BadHttpRequestException) when (!context.Response.HasStarted)
        {
            context.Response.OnStarting(() =>
            {
                int status = context.Response.StatusCode;
                if (status >= StatusCodes.Status500InternalServerError && _warnings.IsNew())
                    LogServerError(logger, endpoint.DisplayName, status);
                return Task.CompletedTask;
            });
            throw;
        }
    }
}
