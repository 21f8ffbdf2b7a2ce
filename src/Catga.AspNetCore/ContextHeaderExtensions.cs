using Catga.Cluster;
using Catga.Messaging;
using Catga.Tenancy;

namespace Catga.AspNetCore;

/// <summary>Propagates HTTP request headers to all work that a request causes.</summary>
public static class ContextHeaderExtensions
{
    private const string CorrelationId = "X-Correlation-ID";

    /// <summary>
    /// Reads <c>X-Correlation-ID</c> and the headers registered with <c>AddContextHeaders</c> from each request, begins
    /// a conversation, and passes the headers to each <see cref="IContextHook"/>.
    /// </summary>
    /// <remarks>
    /// The client controls these headers. Only the header of <c>AddTenantFromClaim</c> is never read. A request is
    /// rejected with status 400 if these headers are too large or one of them appears twice.
    /// </remarks>
    /// <param name="application">The application, before the middleware that needs the restored values.</param>
    /// <returns>The same application.</returns>
    /// <exception cref="InvalidOperationException">The application has not called <c>AddContextHeaders</c>.</exception>
    public static IApplicationBuilder UseContextHeaders(this IApplicationBuilder application)
    {
        ArgumentNullException.ThrowIfNull(application);
        ContextHeaders named = application.ApplicationServices.GetService<ContextHeaders>()
            ?? throw new InvalidOperationException("Call AddContextHeaders() where you register the services.");
        CommandScope commands = application.ApplicationServices.GetRequiredService<CommandScope>();
        return application.Use(async (context, next) =>
        {
            Dictionary<string, string> headers = new(StringComparer.OrdinalIgnoreCase);
            if (Read(context.Request, named, headers) is { } problem)
            {
                await Results.Problem(problem, statusCode: StatusCodes.Status400BadRequest).ExecuteAsync(context)
                    .ConfigureAwait(false);
                return;
            }

            if (named.Tenants is { Source: TenantSource.Claim } tenants)
                headers.Remove(tenants.Header);

            commands.Headers = headers;
            if (named.HasHooks)
                commands.Headers = ContextHeaders.Restore(context.RequestServices, commands.Headers);
            await next(context).ConfigureAwait(false);
        });
    }

    /// <summary>Copies the headers of a request.</summary>
    /// <returns>Why the headers cannot be propagated; null if they can.</returns>
    private static string? Read(HttpRequest request, ContextHeaders named, Dictionary<string, string> headers)
    {
        foreach (string name in named.Names)
        {
            if (request.Headers[name].Count > 1)
                return $"The request has the header '{name}' more than once.";

            if (request.Headers[name] is [{ } value])
                headers[name] = value;
        }

        if (request.Headers[CorrelationId] is [{ Length: > 0 } id, ..])
            headers[MessageHeaders.CorrelationId] = id;

        headers[MessageHeaders.ConversationId] = Guid.CreateVersion7().ToString();
        return ContextHeaders.CheckSize(headers);
    }
}
