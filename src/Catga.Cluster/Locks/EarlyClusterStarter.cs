using Catga.Cluster.Engines;
using Catga.Cluster.Forwarding.Receiving;
using Catga.Raft.Hosting.Transport;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Catga.Cluster.Locks;

/// <summary>Lets this node take part in the cluster when the application requests a lock during startup.</summary>
/// <remarks>
/// An application's server starts last. Nodes that wait for a lock before that could neither elect a leader nor reach
/// it. So a second server with the same options serves the other nodes, until the real one takes the port.
/// </remarks>
internal sealed class EarlyClusterStarter(
    IServiceProvider services,
    IClusterEngine engine,
    IOptions<RaftClusterConfiguration> cluster,
    ILoggerFactory loggers,
    ILogger<EarlyClusterStarter> logger,
    IHostApplicationLifetime? lifetime = null)
    : IStartupFilter, IDisposable
{
    // A background service does not block startup, so the real server may start within this delay.
    private static readonly TimeSpan ListenDelay = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private KestrelServer? _server;
    private int _hasBegun;
    private bool _isOver;

    public bool IsStarting => lifetime is { ApplicationStarted.IsCancellationRequested: false };

    /// <summary>Why this node may not be able to take part yet, as a sentence; null if nothing is known.</summary>
    public string? Obstacle { get; private set; }

    /// <summary>Starts the engine, and soon the server for other nodes. Later calls do nothing.</summary>
    public void Begin()
    {
        if (!IsStarting || Interlocked.Exchange(ref _hasBegun, 1) == 1)
            return;

        if (engine is IStartsBeforeHost early)
            early.Start();
        else
            Obstacle = $"{engine.GetType().Name} may need a running host. Acquire the lock in a BackgroundService.";
        if (engine is IStartsBeforeHost && cluster.Value is { IsAlone: false, HasNoServer: false })
        {
            // The server must not inherit the context of the caller, such as its trace or its transaction.
            using (ExecutionContext.SuppressFlow())
                _ = Task.Run(ListenSoonAsync);
        }
    }

    // The host builds the pipeline just before it starts its server.
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        next(application);
        Dispose();
    };

    public void Dispose()
    {
        lock (_lock)
        {
            _isOver = true;
            using CancellationTokenSource limit = new(StopTimeout);
            _server?.StopAsync(limit.Token).GetAwaiter().GetResult();
            _server?.Dispose();
            _server = null;
        }
    }

    private async Task ListenSoonAsync()
    {
        await Task.Delay(ListenDelay, TimeProvider.System, CancellationToken.None).ConfigureAwait(false);
        try
        {
            Listen();
        }
        catch (Exception failure)
        {
            Obstacle = $"This node cannot listen for other nodes before its server has started: {failure.Message} "
                + "Acquire the lock in a BackgroundService.";
        }
    }

    private void Listen()
    {
        lock (_lock)
        {
            if (_isOver)
                return;
            if (services.GetService<IServer>()?.GetType().Assembly != typeof(KestrelServer).Assembly)
                throw new NotSupportedException("Only Kestrel supports this.");

            string endpoint = Endpoints.Format(cluster.Value.LocalAddress);
            _server = new KestrelServer(
                Options.Create(
                    services.GetRequiredService<IOptionsFactory<KestrelServerOptions>>().Create(Options.DefaultName)),
                services.GetServices<IConnectionListenerFactory>().Last(),
                loggers);
            _server.Features.GetRequiredFeature<IServerAddressesFeature>().Addresses.Add(endpoint);
            NodeRequests requests = new(BuildPipeline(), services.GetRequiredService<IHttpContextFactory>());
            _server.StartAsync(requests, CancellationToken.None).GetAwaiter().GetResult();
            LockLog.ListensEarly(logger, endpoint);
        }
    }

    private RequestDelegate BuildPipeline()
    {
        ApplicationBuilder pipeline = new(services);
        foreach (IStartupFilter filter in services.GetServices<IStartupFilter>())
        {
            if (filter is NetworkGuard or PeerStartupFilter or CommandEndpoint)
                filter.Configure(static _ => { })(pipeline);
        }

        pipeline.Run(static context =>
        {
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return Task.CompletedTask;
        });
        return pipeline.Build();
    }

    private sealed class NodeRequests(RequestDelegate pipeline, IHttpContextFactory contexts)
        : IHttpApplication<HttpContext>
    {
        public HttpContext CreateContext(IFeatureCollection contextFeatures) => contexts.Create(contextFeatures);

        public Task ProcessRequestAsync(HttpContext context) => pipeline(context);

        public void DisposeContext(HttpContext context, Exception? exception) => contexts.Dispose(context);
    }
}
