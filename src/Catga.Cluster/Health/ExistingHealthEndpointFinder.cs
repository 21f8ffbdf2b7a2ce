using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Builder.Extensions;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.AspNetCore.Routing.Template;

namespace Catga.Cluster.Health;

/// <summary>Finds the health endpoints and middleware that the application has added itself.</summary>
/// <remarks>
/// ASP.NET Core has no list of middleware, so this class follows the fields from one to the next. A request cannot
/// simply go to the application first: a fallback page or a login would handle it.
/// </remarks>
internal static class ExistingHealthEndpointFinder
{
    private const BindingFlags DeclaredMembers =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Returns the conditions of <c>UseHealthChecks</c> and <c>Map</c> in a pipeline.</summary>
    internal static Func<HttpContext, bool>[] FindBranches(RequestDelegate pipeline) =>
    [
        .. PartsOf(pipeline).Select(part => part switch
        {
            MapWhenOptions { Branch.Target: HealthCheckMiddleware } branch => branch.Predicate,
            MapOptions { PathMatch: { HasValue: true } path } => each => each.Request.Path.StartsWithSegments(
                path, StringComparison.OrdinalIgnoreCase),
            _ => null,
        }).OfType<Func<HttpContext, bool>>(),
    ];

    /// <summary>Whether an endpoint such as <c>/health/{what}</c> would handle a request.</summary>
    internal static bool Matches(RouteEndpoint endpoint, HttpRequest request) =>
        endpoint.RoutePattern is { RawText: { } text, ParameterPolicies.Count: 0 }
        && text.TrimStart('/').StartsWith("health/", StringComparison.OrdinalIgnoreCase)
        && endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods
            .Contains(request.Method, StringComparer.OrdinalIgnoreCase) != false
        && new TemplateMatcher(new(endpoint.RoutePattern), []).TryMatch(request.Path, []);

    /// <summary>Whether an endpoint comes from <c>MapHealthChecks</c> without a predicate.</summary>
    internal static bool RunsAllChecks(Endpoint endpoint) => endpoint.RequestDelegate?.Target is HealthCheckMiddleware
        && PartsOf(endpoint.RequestDelegate).Any(part => part is HealthCheckOptions { Predicate: null });

    private static HashSet<object> PartsOf(RequestDelegate pipeline)
    {
        HashSet<object> parts = new(ReferenceEqualityComparer.Instance);
        Stack<object?> open = new([pipeline]);
        while (open.TryPop(out object? next))
        {
            if ((next is Delegate call ? call.Target : next) is not { } part || !parts.Add(part)
                || part is MapOptions or MapWhenOptions)
            {
                continue;
            }

            FieldInfo[] fields = FieldsOf(part.GetType());
            if (part.GetType().IsDefined(typeof(CompilerGeneratedAttribute), inherit: false)
                || fields.Any(field => field.FieldType == typeof(RequestDelegate)))
            {
                Array.ForEach(fields, field => open.Push(field.GetValue(part)));
            }
        }

        return parts;
    }

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Without the fields, Catga answers itself.")]
    private static FieldInfo[] FieldsOf(Type? type) =>
        type is null ? [] : [.. type.GetFields(DeclaredMembers), .. FieldsOf(type.BaseType)];
}
