using Catga;
using Catga.Dashboard;
using Catga.Store;
using OrderSystem.Cluster;
using OrderSystem.Http;
using OrderSystem.Page;

namespace OrderSystem.Hosting;

/// <summary>Runs the shop as its command line asks, with its live page and the routes for operators.</summary>
internal static class ShopNode
{
    /// <summary>Runs a command such as "backup" instead of the shop.</summary>
    /// <returns>The exit code; null if the arguments name no such command.</returns>
    public static async Task<int?> TryRunToolAsync(string[] args) =>
        await StoppedNode.TryRunAsync(args) ? ExitCode.Stopped : await OperatorCommands.TryRunAsync(args);

    /// <summary>Runs the shop until it is stopped.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(WebApplicationBuilder builder, string[] args, Action<WebApplication> mapShop)
    {
        if (!CommandLine.Read(args).TryGetValue(out CommandLine? commandLine, out CatgaError? mistake)
            || !NodeAddress.Choose(commandLine.Port, builder.Configuration)
                .TryGetValue(out string? address, out mistake))
        {
            return await FailAsync(mistake.Message, ExitCode.WrongCommandLine);
        }

        // If the settings contain members, the node belongs to a cluster, even without --cluster.
        if (builder.Configuration.GetSection("Cluster:Members").GetChildren().Any())
            commandLine = commandLine with { IsClustered = true };
        builder.Logging.AddFilter("Microsoft", LogLevel.Warning);

        // This method reports a failed start itself. The host would log it a second time, with a stack trace.
        LogLevel hostLevel = LogLevel.Critical;
        builder.Logging.AddFilter("Microsoft.Extensions.Hosting", level => level >= hostLevel);
        builder.Services.AddHttp();
        builder.Services.AddCors();
        builder.AddOrderCluster(commandLine, address);
        if (commandLine.SendsTelemetry)
            builder.Services.AddTelemetry(address);

        await using WebApplication app = builder.Build();
        try
        {
            MapNode(app, commandLine.IsClustered);
            mapShop(app);
            await app.StartAsync();
            hostLevel = LogLevel.Warning;
        }
        catch (Exception exception) when (FailedStart.Explain(exception) is { } sentence)
        {
            // Disposing flushes the log, so that this message is the last one on the screen.
            await app.DisposeAsync();
            return await FailAsync(sentence, ExitCode.NotStarted);
        }

        return await ServeAsync(app, address);
    }

    private static void MapNode(WebApplication app, bool isClustered)
    {
        app.UseProblemDetails();
        if (app.Environment.IsDevelopment())
        {
            // On one machine, each node is a separate website. If a node fails, its page switches to another node.
            app.UseCors(policy => policy.AllowClusterNodes(app.Services)
                .WithExposedHeaders(ClusterEndpoint.HandledBy, ClusterEndpoint.TakenBy));
        }

        app.UseHandledBy();
        app.MapOutbox();
        app.MapCluster();
        app.MapLivePage(isClustered);
        if (!isClustered)
            app.MapHealth();
        app.MapStoreBackup();
    }

    private static async Task<int> ServeAsync(WebApplication app, string address)
    {
        string started = app.Environment.IsDevelopment()
            ? $"The order system is running. Open {address} in your browser."
            : $"The order system listens on {address}.";
        await Console.Out.WriteLineAsync($"{started} Ctrl+C stops it.");
        try
        {
            await app.WaitForShutdownAsync();
            return ExitCode.Stopped;
        }
        catch (InvalidOperationException failure)
        {
            // The node had a fatal error. The exit code tells the service manager to start the process again.
            return await FailAsync(failure.Message, ExitCode.NodeFailed);
        }
    }

    private static async Task<int> FailAsync(string message, int exitCode)
    {
        await Console.Error.WriteLineAsync(message);
        return exitCode;
    }
}
