using System.Net;
using Catga.Cluster;
using Microsoft.AspNetCore.Http.Features;

namespace Catga.Dashboard;

/// <summary>Sends the page and its files, which are in the assembly.</summary>
internal sealed class DashboardPage(IClusterCoordinator? coordinator, IReadOnlyList<string> panels)
{
    private readonly string _page = ReadPage();

    public async Task WritePageAsync(HttpContext context)
    {
        // The page may fail over to another node when this one fails, so it may connect to all of them.
        string nodes = string.Join(' ', NodeAddress.ListAll(coordinator));
        IHeaderDictionary headers = context.Response.Headers;
        headers.ContentSecurityPolicy =
            $"default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self' {nodes}; "
            + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        headers.CacheControl = "no-cache";
        context.Response.ContentType = "text/html; charset=utf-8";

        string path = FindPath(context);
        bool mayChange = await WriteAuthorizationPolicy.AllowsAsync(context).ConfigureAwait(false);
        await context.Response.WriteAsync(
            _page.Replace("{{access}}", mayChange ? "change" : "read", StringComparison.Ordinal)
                .Replace("{{path}}", WebUtility.HtmlEncode(path), StringComparison.Ordinal)
                .Replace(
                    "{{panels}}", WebUtility.HtmlEncode(string.Join(' ', panels)), StringComparison.Ordinal),
            context.RequestAborted).ConfigureAwait(false);
    }

    public static async Task WriteFileAsync(HttpContext context)
    {
        string name = (string)context.GetRouteValue("file")!;
        string? type = Path.GetExtension(name) switch
        {
            ".css" => "text/css; charset=utf-8",
            ".js" => "text/javascript; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => null,
        };
        using Stream? file = type is null ? null : typeof(DashboardPage).Assembly.GetManifestResourceStream(name);
        if (file is null)
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        context.Response.ContentType = type;
        context.Response.Headers.CacheControl = "no-cache";
        await file.CopyToAsync(context.Response.Body, context.RequestAborted).ConfigureAwait(false);
    }

    // A proxy can add a path prefix without reporting it. So the path is relative to the browser's address, unless the
    // application itself has rewritten it.
    private static string FindPath(HttpContext context)
    {
        string path = (context.Request.PathBase + context.Request.Path).ToUriComponent();
        string asked = context.Features.Get<IHttpRequestFeature>()?.RawTarget.Split('?')[0] ?? "";
        return asked.Length > 0 && path.EndsWith(asked, StringComparison.Ordinal)
            ? $".{path[path.LastIndexOf('/')..]}".TrimEnd('/')
            : path.TrimEnd('/');
    }

    private static string ReadPage()
    {
        using StreamReader reader = new(typeof(DashboardPage).Assembly.GetManifestResourceStream("index.html")!);
        return reader.ReadToEnd();
    }
}
