using Catga.Dashboard;
using OrderSystem.Http;

namespace OrderSystem.Demo;

/// <summary>Adds the live page, whose buttons place orders and stop nodes. The shop works without it.</summary>
internal static class DemoSetup
{
    public static void AddDemo(this WebApplicationBuilder builder, bool forgetsStoppedNodes)
    {
        builder.Services.AddCors();
        if (!builder.Environment.IsDevelopment())
            return;

        // The live page resumes a paused node through another node.
        builder.Configuration[$"Cluster:Metadata:{Failures.ProcessIdKey}"] = $"{Environment.ProcessId}";

        // The dashboard keeps the cards of these nodes, so that you can start them again.
        if (forgetsStoppedNodes && builder.Configuration.GetSection("Cluster:Members").Get<string[]>() is { } members)
            builder.Configuration[$"Cluster:Metadata:{StoppedNode.ExpectedNodesKey}"] = string.Join(' ', members);
    }

    public static void UseDemo(this WebApplication app, bool isClustered)
    {
        if (app.Environment.IsDevelopment())
        {
            // On one machine, each node is a separate website. If a node fails, its page switches to another node.
            app.UseCors(policy => policy.AllowClusterNodes(app.Services)
                .WithExposedHeaders(ClusterEndpoint.HandledBy, ClusterEndpoint.TakenBy));
        }

        app.MapLivePage(isClustered);
    }
}
