using Catga.Cluster.Redirection;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Redirects HTTP clients to the leader.</summary>
public static class LeaderRedirectExtensions
{
    /// <summary>
    /// Redirects requests under a path to the leader with status code 307. On the leader, requests continue through the
    /// pipeline.
    /// </summary>
    /// <remarks>
    /// The redirect preserves the path and query string. If no leader is known, the response is 503 with a
    /// <c>Retry-After</c> header. Call this method once per path, before the middleware that handles the requests.
    /// </remarks>
    /// <param name="app">The application builder.</param>
    /// <param name="path">The path prefix, such as <c>/orders</c>. All paths below it are included.</param>
    /// <param name="configure">Configures the options, such as the addresses that clients use.</param>
    /// <returns>The same application builder.</returns>
    public static IApplicationBuilder UseLeaderRedirect(
        this IApplicationBuilder app, PathString path, Action<LeaderRedirectOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(app);
        LeaderRedirectOptions options = new();
        configure?.Invoke(options);
        IClusterCoordinator coordinator = app.ApplicationServices.GetRequiredService<IClusterCoordinator>();

        // A single slash means all paths, which the framework writes as an empty path.
        PathString below = path == "/" ? PathString.Empty : path;
        return app.Use(next => new LeaderRedirect(below, options, coordinator, next).InvokeAsync);
    }
}
