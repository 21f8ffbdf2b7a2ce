using System.Text.Json;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Forward.Load.Loads;
using Catga.Messaging;
using Catga.Store;

namespace Catga.Forward.Load.Node;

/// <summary>One node: a cluster, the command, and the endpoints that it is compared with on the same Kestrel.</summary>
internal static class NodeProgram
{
    private static readonly byte[] Answer = JsonSerializer.SerializeToUtf8Bytes(
        new CommandResponse(IsDone: true), NodeJson.Default.CommandResponse);

    public static WebApplication Build(string[] arguments)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(arguments);
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddCatga();
        builder.Services.AddCatgaCluster();
        builder.Services.AddReplicatedStore();
        builder.Services.Configure<MessageSerializerOptions>(
            options => options.Json.TypeInfoResolverChain.Insert(0, NodeJson.Default));
        builder.Services.ConfigureHttpJsonOptions(
            options => options.SerializerOptions.TypeInfoResolverChain.Insert(0, NodeJson.Default));
        builder.Services.AddSingleton<LoadTargets>();
        LeaderRequests toLeader = new();
        builder.Services.AddHttpClient(ForwardingOptions.HttpClientName).AddHttpMessageHandler(toLeader.CreateHandler);
#if OWNERS
        NoOpOwnerCommandHandler.AddClaims(builder.Services);
#endif

        WebApplication app = builder.Build();
#if OWNERS
        NoOpOwnerCommandHandler.MapClaim(app);
#endif
        app.MapGet(NodePaths.LeaderRequests, (int port) =>
        {
            toLeader.Port = port;
            return toLeader.Count;
        });
        app.MapGet(NodePaths.Heap, () => GC.GetTotalMemory(forceFullCollection: true));
        app.MapPost(NodePaths.Bare, (RequestDelegate)AnswerAsync);
        app.MapPost(
            NodePaths.Typed, (NoOpCommand command) => TypedResults.Ok(new CommandResponse(command.Number == 42)));
        app.MapPost(NodePaths.Write, async (WriteNumber command, ISender sender, CancellationToken cancellationToken) =>
            (await sender.SendAsync(command, cancellationToken)).TryGetValue(out CommandResponse? done, out _)
                ? Results.Ok(done)
                : Results.StatusCode(StatusCodes.Status503ServiceUnavailable));
        app.MapGet(NodePaths.Status, (IClusterCoordinator coordinator) =>
            new NodeStatus(coordinator.Status.IsSelf, coordinator.Status.LeaderEndpoint));
        app.MapPost(NodePaths.Load, (
            string target, string leader, int inFlight, double seconds, LoadTargets targets,
            CancellationToken cancellationToken) => RequestLoad.RunAsync(
                target, targets.Find(target, new Uri(leader)), inFlight, TimeSpan.FromSeconds(seconds),
                cancellationToken));
        return app;
    }

    private static async Task AnswerAsync(HttpContext context)
    {
        byte[] body = new byte[(int)context.Request.ContentLength!];
        await context.Request.Body.ReadExactlyAsync(body, context.RequestAborted);
        context.Response.ContentType = "application/json";
        context.Response.ContentLength = Answer.Length;
        await context.Response.Body.WriteAsync(Answer, context.RequestAborted);
    }
}
