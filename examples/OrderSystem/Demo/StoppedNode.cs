using System.Net;
using System.Runtime.InteropServices;
using System.Text.Json;
using Catga.Cluster;

namespace OrderSystem.Demo;

/// <summary>
/// Replaces a node after "Stop". It listens at the node's address and can only start the node again, so a node can
/// restart without help from another one.
/// </summary>
/// <param name="Name">The name of the node.</param>
/// <param name="Urls">Where the node has listened.</param>
/// <param name="Origins">The addresses of all nodes, whose pages may start it.</param>
internal sealed record StoppedNode(string Name, IReadOnlyList<string> Urls, IReadOnlyList<string> Origins)
{
    /// <summary>The metadata key for the addresses of nodes that the dashboard always shows.</summary>
    public const string ExpectedNodesKey = "expected-nodes";

    private const string Variable = "ORDER_SYSTEM_STOPPED_NODE";

    /// <summary>Replaces the running node by a stopped one.</summary>
    public static void Become(IClusterCoordinator cluster, IEnumerable<string> urls)
    {
        IEnumerable<string> origins = cluster.Members
            .SelectMany(member => (member.Metadata.GetValueOrDefault(ExpectedNodesKey)?.Split(' ') ?? [])
                .Append(member.Metadata.GetValueOrDefault(ClusterMember.PublicAddressKey, member.Endpoint)))
            .Select(address => Normalize(new Uri(address).GetLeftPart(UriPartial.Authority)));
        StoppedNode stopped = new(cluster.NodeId, [.. urls], [.. origins]);
        NodeProcess.Replace(Variable, JsonSerializer.Serialize(stopped));
    }

    /// <summary>If this process is a stopped node, waits until somebody starts it, or ends the process.</summary>
    /// <returns>Whether the process is a stopped node that must exit.</returns>
    public static async Task<bool> TryRunAsync(string[] arguments)
    {
        if (OperatingSystem.IsWindows() || Environment.GetEnvironmentVariable(Variable) is not { Length: > 0 } json)
            return false;

        // Another node sends this signal for "Start", because it cannot know whether this one is paused or stopped.
        using PosixSignalRegistration waking = PosixSignalRegistration.Create(PosixSignal.SIGCONT, _ => Start());
        await JsonSerializer.Deserialize<StoppedNode>(json)!.ServeAsync(arguments);
        return true;
    }

    private static void Start() => NodeProcess.Replace(Variable, "");

    private static string Normalize(string origin) =>
        origin.Replace("://127.0.0.1:", "://localhost:", StringComparison.Ordinal);

    private async Task ServeAsync(string[] arguments)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(arguments);
        builder.WebHost.UseKestrelHttpsConfiguration().UseUrls([.. Urls]);
        builder.Logging.AddFilter("Microsoft", LogLevel.Warning);
        await using WebApplication app = builder.Build();
        Turns turns = new();
        app.Run(context => AnswerAsync(context, turns));
        await app.StartAsync();

        // systemd and "timeout" send SIGCONT after SIGTERM. During a graceful shutdown, that would start the node.
        NodeProcess.EndAtOnceWhenTold();
        await Console.Out.WriteLineAsync($"{Name} is stopped. Its page can start it again.");
        await app.WaitForShutdownAsync();
    }

    private async Task AnswerAsync(HttpContext context, Turns turns)
    {
        HttpRequest request = context.Request;
        string? origin = request.Headers.Origin;
        bool isOwn = origin is null
            || origin.EndsWith($"://{request.Host}", StringComparison.OrdinalIgnoreCase)
            || Origins.Contains(Normalize(origin), StringComparer.Ordinal);
        context.Response.Headers.AccessControlAllowOrigin = origin;
        context.Response.Headers.AccessControlAllowCredentials = "true";
        context.Response.Headers.CacheControl = "no-store";
        string node = request.Query["node"].FirstOrDefault() ?? Name;
        IResult? answer = (isOwn, request.Method, request.Path.Value) switch
        {
            (true, "GET", "/") => Results.Content(DescribePage(), "text/html", statusCode: 503),
            (true, "GET", "/page/state") => Results.Json(new { IsStopped = true, Turn = await turns.ReadAsync() }),
            (true, "POST", "/page/start") when node == Name => turns.Take(request.Query["turn"], context, Start),
            _ => null,
        };

        // To clients, other nodes and other websites, the node appears to be down.
        if (answer is null)
            context.Abort();
        else
            await answer.ExecuteAsync(context);
    }

    // A visitor who loads the page again sees this one.
    private string DescribePage() => $$"""
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <link rel="icon" href="data:,">
        <title>{{WebUtility.HtmlEncode(Name)}} is stopped</title>
        <body style="font: 16px/1.5 system-ui, sans-serif; text-align: center; padding: 3rem 1rem">
        <h1>{{WebUtility.HtmlEncode(Name)}} is stopped</h1>
        <button style="font: inherit; padding: .4rem .9rem">Start {{WebUtility.HtmlEncode(Name)}}</button>
        <script>
          document.querySelector("button").onclick = event => {
            event.target.disabled = true;
            fetch("/page/start", { method: "POST" });
          };
          (async function awaitStart() {
            const answer = await fetch("/page/state", { signal: AbortSignal.timeout(5000) }).catch(() => null);
            if (answer?.ok && !(await answer.json()).isStopped)
              location.reload();
            else
              setTimeout(awaitStart, 500);
          })();
        </script>
        """;
}
