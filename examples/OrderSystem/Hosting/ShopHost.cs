using Catga;
using Catga.Store;
using OrderSystem.Demo;
using OrderSystem.Http;

namespace OrderSystem.Hosting;

/// <summary>Runs the shop, or the command that the first argument names, and returns the exit code.</summary>
internal static class ShopHost
{
    public static async Task<int> RunAsync(
        string[] arguments, Action<IServiceCollection, NodeSettings> addServices, Action<WebApplication> mapRoutes)
    {
        // After you select Stop on the live page, the process only waits for Start.
        if (await StoppedNode.TryRunAsync(arguments))
            return ExitCode.Stopped;

        // A command such as "backup" runs instead of the shop.
        if ((await OperatorCommands.TryRunAsync(arguments) ?? await CopyCommand.TryRunAsync(arguments, addServices))
            is { } exitCode)
        {
            return exitCode;
        }

        WebApplicationBuilder builder = WebApplication.CreateBuilder(arguments);
        CatgaResult<NodeSettings> settings = NodeSettings.Read(arguments, builder.Configuration);
        if (!settings.TryGetValue(out NodeSettings? node, out CatgaError? error))
        {
            await Console.Error.WriteLineAsync(error.Message);
            return ExitCode.WrongCommandLine;
        }

        ConsoleReporter console = new();
        addServices(builder.Services, node);
        builder.AddHosting(node, console);
        await using WebApplication app = builder.Build();
        try
        {
            app.UseMiddleware(node);
            mapRoutes(app);
            app.MapOperatorRoutes(node);
            app.Lifetime.ApplicationStarted.Register(() => console.ReportStarted(node.Address, app.Environment));
            await app.RunAsync();
            return ExitCode.Stopped;
        }
        catch (Exception exception) when (console.Explain(exception) is { } message)
        {
            // Disposing flushes the log, so that this message is the last one on the screen.
            await app.DisposeAsync();
            await Console.Error.WriteLineAsync(message);
            return console.HasStarted ? ExitCode.NodeFailed : ExitCode.NotStarted;
        }
    }

    private static void AddHosting(this WebApplicationBuilder builder, NodeSettings node, ConsoleReporter console)
    {
        builder.Logging.AddFilter("Microsoft", LogLevel.Warning);
        builder.Logging.AddFilter("Microsoft.Extensions.Hosting", console.ShowsHostLog);
        builder.Services.AddShopHttp();
        builder.AddDemo(forgetsStoppedNodes: node.Engine is Engine.Database);
        builder.AddShopCluster(node);
        if (node.SendsTelemetry)
            builder.Services.AddShopTelemetry(node.Address);
    }

    private static void UseMiddleware(this WebApplication app, NodeSettings node)
    {
        app.UseExceptionHandler();
        app.UseStatusCodePages();
        app.UseCharsetCheck();
        app.UseDemo(node.IsClustered);
        app.UseHandledBy();
    }

    private static void MapOperatorRoutes(this WebApplication app, NodeSettings node)
    {
        app.MapOutbox();
        app.MapCluster();
        if (!node.IsClustered)
            app.MapHealth();
        if (node.Engine is Engine.Raft)
            app.MapStoreBackup();
    }
}
