using Catga.Dashboard;
using OrderSystem.Http;

namespace OrderSystem.Demo;

/// <summary>Adds the live page, whose buttons place orders and stop nodes. The shop works without it.</summary>
internal static class DemoSetup
{
    public static void AddDemo(this WebApplicationBuilder builder)
    {
        builder.Services.AddCors();

        // The live page resumes a paused node through another node.
        if (builder.Environment.IsDevelopment())
            builder.Configuration[$"Cluster:Metadata:{Failures.ProcessIdKey}"] = $"{Environment.ProcessId}";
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
