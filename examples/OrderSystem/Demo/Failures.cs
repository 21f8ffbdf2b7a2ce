using System.Globalization;
using Catga.Cluster;

namespace OrderSystem.Demo;

/// <summary>Stops, pauses and starts nodes on this machine, so that you can watch how the cluster reacts.</summary>
internal static class Failures
{
    /// <summary>Each node shares its process id, so that the others can resume it when it is paused.</summary>
    public const string ProcessIdKey = "process-id";

    public static void MapFailures(this IEndpointRouteBuilder page, WebApplication app)
    {
        IClusterCoordinator cluster = app.Services.GetRequiredService<IClusterCoordinator>();
        int pauseSeconds = int.Max(1, app.Configuration.GetValue("Page:PauseSeconds", 10));
        Turns turns = new();

        page.MapGet("page/state", async () => new { IsStopped = false, Turn = await turns.ReadAsync(), pauseSeconds });
        page.MapPost("page/stop", (HttpContext context, string? turn) =>
            turns.Take(turn, context, () => StoppedNode.Become(cluster, app.Urls)));
        page.MapPost("page/pause", (HttpContext context, string? turn) =>
            turns.Take(turn, context, () => NodeProcess.Pause(pauseSeconds)));
        page.MapPost("page/start", (string? node, string? turn) =>
            !turns.IsNow(turn) ? Results.Conflict()
            : node is null || Wake(cluster, node) ? Results.Accepted()
            : Results.NotFound());
    }

    private static bool Wake(IClusterCoordinator cluster, string node)
    {
        string? id = cluster.Members.FirstOrDefault(member => member.NodeId == node)
            ?.Metadata.GetValueOrDefault(ProcessIdKey);
        return int.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out int processId)
            && NodeProcess.Wake(processId);
    }
}
