using System.Security.Claims;

namespace Catga.Dashboard;

/// <summary>Logs each request that can change something, with its user and its outcome.</summary>
internal sealed class AuditLog(ILogger<AuditLog> logger)
{
    public static void RecordCount(HttpContext context, int changed) => context.Items[typeof(AuditLog)] = changed;

    public void Watch(EndpointBuilder endpoint)
    {
        RequestDelegate next = endpoint.RequestDelegate!;
        endpoint.RequestDelegate = context =>
            WriteAuthorizationPolicy.IsReading(context.Request.Method) ? next(context) : RecordAsync(context, next);
    }

    private static string Describe(ClaimsPrincipal user) =>
        (user.Identity?.Name, (user.FindFirst(ClaimTypes.NameIdentifier) ?? user.FindFirst("sub"))?.Value) switch
        {
            ({ } name, { } id) when name != id => $"{name} ({id})",
            var (name, id) => name ?? id ?? (user.Identity?.IsAuthenticated == true ? "(unnamed)" : "(anonymous)"),
        };

    private async Task RecordAsync(HttpContext context, RequestDelegate next)
    {
        string user = Describe(context.User).ReplaceLineEndings(" ");
        string change = context.Request.Path.Add(context.Request.QueryString);
        string outcome = "unknown, because the request was interrupted";
        try
        {
            await next(context).ConfigureAwait(false);
            outcome = context.Items[typeof(AuditLog)] is int changed
                ? FormattableString.Invariant($"{changed} changed")
                : FormattableString.Invariant($"status {context.Response.StatusCode}");
        }
        finally
        {
            DashboardLog.Changed(logger, user, change, outcome);
        }
    }
}
