using System.Text.Json;
using Catga.Cluster;

namespace OrderSystem.Http;

/// <summary>Shows what this node knows about the cluster, even if there is no leader.</summary>
internal static class ClusterEndpoint
{
    public const string HandledBy = "X-Catga-Handled-By";
    public const string TakenBy = "X-Taken-By";

    public static void MapCluster(this WebApplication app) =>
        app.MapGet("/cluster", (IClusterCoordinator coordinator) =>
        {
            ClusterStatus view = coordinator.Status;
            return new
            {
                view.NodeId,
                Role = view.Role.ToString().ToLowerInvariant(),
                Leader = view.LeaderNodeId,
                view.LeaderEndpoint,
                view.Term,
                view.CommitIndex,
                Members = coordinator.Members.Select(member => new
                {
                    member.NodeId,
                    member.Endpoint,
                    Role = JsonNamingPolicy.CamelCase.ConvertName(member.Role.ToString()),
                    Healthy = member.IsHealthy,
                    member.Metadata,
                }),
            };
        });

    /// <summary>Adds headers that name the node that took the request, and the one that handled it.</summary>
    public static void UseHandledBy(this WebApplication app)
    {
        HandlingNodes nodes = app.Services.GetRequiredService<HandlingNodes>();
        IClusterCoordinator coordinator = app.Services.GetRequiredService<IClusterCoordinator>();
        app.Use((context, next) =>
        {
            HandlingTrace trace = nodes.Watch();
            context.Response.OnStarting(() =>
            {
                context.Response.Headers[HandledBy] = trace.NodeId ?? coordinator.NodeId;
                context.Response.Headers[TakenBy] = coordinator.NodeId;
                return Task.CompletedTask;
            });
            return next(context);
        });
    }
}
