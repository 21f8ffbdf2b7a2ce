using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using Catga.Startup;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Cluster.Health;

/// <summary>
/// Serves the health paths that the application has not mapped itself. They need no authentication, so outside
/// Development, the application's checks show only their status.
/// </summary>
internal sealed class HealthStartupFilter(
    HealthCheckService health, IServiceProvider services, IOptions<RaftClusterConfiguration> cluster) : IStartupFilter
{
    /// <summary>All checks.</summary>
    public const string Whole = "/health";

    /// <summary>No checks, so this path only shows that the process responds.</summary>
    public const string Live = "/health/live";

    /// <summary>Only the checks that show whether this node can serve requests.</summary>
    public const string Ready = "/health/ready";

    /// <summary>The tag that adds a check to <see cref="Ready"/>, in addition to the cluster check.</summary>
    public const string ReadyTag = "catga-ready";

    private static readonly JsonSerializerOptions IndentedJson = new() { WriteIndented = true };

    private readonly ConcurrentDictionary<string, bool> _isOfCatga = new(StringComparer.Ordinal);
    private Func<HttpContext, bool>[] _branches = [];

    private ILogger Logger => services.GetRequiredService<ILogger<HealthStartupFilter>>();

    private IEnumerable<RouteEndpoint> Endpoints =>
        services.GetService<EndpointDataSource>()?.Endpoints.OfType<RouteEndpoint>() ?? [];

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        if (cluster.Value.MapHealth)
            application.Use(Precede);
        next(application);
        WarnOfLivenessProbes();
    };

    private RequestDelegate Precede(RequestDelegate following)
    {
        _branches = ExistingHealthEndpointFinder.FindBranches(following);
        return context => AnswerAsync(context, following);
    }

    // If a liveness probe ran all checks, an orchestrator would restart all replicas while the database is down.
    private void WarnOfLivenessProbes()
    {
        if (services.GetRequiredService<IOptions<HealthCheckServiceOptions>>().Value.Registrations
            .FirstOrDefault(each => each.Tags.Contains(ReadyTag)) is not { } check)
        {
            return;
        }

        foreach (RouteEndpoint endpoint in Endpoints.Where(ExistingHealthEndpointFinder.RunsAllChecks))
        {
            string path = $"/{endpoint.RoutePattern.RawText?.Trim('/')}";
            if (path != Whole && !path.Contains("read", StringComparison.OrdinalIgnoreCase))
            {
                HealthLog.IncludesCheck(
                    new WarningFilter(services).For(WarningCode.LivenessRunsAllChecks, Logger), path, check.Name);
            }
        }
    }

    private Task AnswerAsync(HttpContext context, RequestDelegate following)
    {
        string path = context.Request.Path.Value ?? "";
        Func<HealthCheckRegistration, bool>? checks = path switch
        {
            Whole => static _ => true,
            Live => static _ => false,
            Ready => static check => check.Name == ClusterHealthCheck.Name || check.Tags.Contains(ReadyTag),
            _ => null,
        };
        bool isRead = HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method);
        return checks is null || !isRead || IsMapped(path) || IsLeftToApplication(context)
            ? following(context)
            : ReportAsync(context, checks);
    }

    private bool IsLeftToApplication(HttpContext context) => _branches.Any(takes => takes(context))
        || Endpoints.Any(endpoint => ExistingHealthEndpointFinder.Matches(endpoint, context.Request));

    private async Task ReportAsync(HttpContext context, Func<HealthCheckRegistration, bool> checks)
    {
        HealthReport report;
        try
        {
            report = await health.CheckHealthAsync(checks, context.RequestAborted).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            return; // The caller no longer waits.
        }

        context.Response.StatusCode = report.Status == HealthStatus.Unhealthy
            ? StatusCodes.Status503ServiceUnavailable
            : StatusCodes.Status200OK;
        context.Response.Headers.CacheControl = "no-store, no-cache";
        context.Response.ContentType = "application/json; charset=utf-8";
        string answer = Describe(report, context.RequestServices).ToJsonString(IndentedJson);
        await context.Response.WriteAsync(answer, context.RequestAborted).ConfigureAwait(false);
    }

    private JsonObject Describe(HealthReport report, IServiceProvider scope)
    {
        JsonObject results = [];
        foreach ((string name, HealthReportEntry check) in report.Entries)
        {
            // The description of a check that has thrown an exception is the message of that exception.
            bool isShown = scope.GetService<IHostEnvironment>()?.IsDevelopment() == true
                || (_isOfCatga.GetOrAdd(name, IsOfCatga, scope)
                    && (check.Exception is null || check.Exception.Message != check.Description));
            JsonObject data = [];
            foreach ((string key, object value) in check.Data.Where(_ => isShown))
                data[key] = Describe(value);
            results[name] = new JsonObject
            {
                ["status"] = check.Status.ToString(),
                ["description"] = isShown ? check.Description : null,
                ["data"] = data,
            };
        }

        return new JsonObject { ["status"] = report.Status.ToString(), ["results"] = results };
    }

    // Decide by assembly, not by name, because an application can have its own "rabbitmq" check.
    private static bool IsOfCatga(string name, IServiceProvider scope) => CatgaPackages.Contain(
        scope.GetRequiredService<IOptions<HealthCheckServiceOptions>>().Value.Registrations
            .FirstOrDefault(check => check.Name == name)?.Factory(scope).GetType());

    // Other checks can add values of any type.
    private static JsonNode? Describe(object value) => value switch
    {
        bool flag => flag,
        int number => number,
        long number => number,
        double number when double.IsFinite(number) => number,
        _ => value.ToString(),
    };

    // A fallback page of the application matches every path, so only an endpoint with this exact path counts.
    private bool IsMapped(string path) =>
        Endpoints.Any(endpoint => string.Equals(
            endpoint.RoutePattern.RawText?.Trim('/'), path.Trim('/'), StringComparison.OrdinalIgnoreCase));
}
