using Catga.Forward.Load.Loads;

namespace Catga.Owners.Load.Node;

/// <summary>Runs a node of either library, with the endpoints that control it.</summary>
internal static class NodeHost
{
    /// <summary>A node writes this line when it has its ports.</summary>
    public const string StartedMessage = "The node has started.";

    public static WebApplicationBuilder CreateBuilder(string[] arguments)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(arguments);
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddSingleton<KeyLoads>();
        return builder;
    }

    public static async Task RunAsync(WebApplicationBuilder builder)
    {
        await using WebApplication app = builder.Build();
        app.MapGet(NodePaths.Status, (IOwnerLibrary library) => library.Status);
        app.MapGet(NodePaths.Memory, () => GC.GetTotalMemory(forceFullCollection: true));
        app.MapGet(NodePaths.Fences, (IOwnerLibrary library, CancellationToken cancellationToken) =>
            library.CountFencesAsync(cancellationToken));
        app.MapPost(NodePaths.Acquire, (string[] keys, bool mustBeLocal, KeyLoads loads) =>
            loads.AcquireAsync(keys, mustBeLocal));
        app.MapPost(NodePaths.Release, (string[] keys, KeyLoads loads) => loads.ReleaseAsync(keys));
        app.MapPost(NodePaths.Lost, (string[] keys, KeyLoads loads) => loads.CountLost(keys));
        app.MapPost(NodePaths.Owners, (string[] keys, KeyLoads loads) => loads.FindOwnersAsync(keys));
        app.MapPost(NodePaths.Recovery, (string[] keys, KeyLoads loads, CancellationToken cancellationToken) =>
            loads.WaitForOwnersAsync(keys, cancellationToken));
        app.MapPost(NodePaths.Calls, (
            string[] keys, int inFlight, double seconds, IOwnerLibrary library, CancellationToken cancellationToken) =>
        {
            int sent = 0;
            return RequestLoad.RunAsync(
                "calls",
                async token => await library.CallAsync(keys[Interlocked.Increment(ref sent) % keys.Length], token) > 0,
                inFlight, TimeSpan.FromSeconds(seconds), cancellationToken);
        });

        await app.StartAsync();
        Console.WriteLine(StartedMessage);
        await app.WaitForShutdownAsync();
    }
}
