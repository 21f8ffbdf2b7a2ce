using System.Collections.Concurrent;
using System.Reflection;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Compatibility.Tests.Programs;

/// <summary>Runs one program. The program imports the static members.</summary>
public sealed class Stage : IAsyncDisposable
{
    private static readonly AsyncLocal<Stage> Running = new();

    private readonly ConcurrentQueue<string> _log = new();
    private readonly ConcurrentStack<WebApplication> _applications = new();
    private readonly SharedServersFixture _servers;

    internal Stage(SharedServersFixture servers) => _servers = servers;

    /// <summary>What the applications of this program have logged, such as <c>Warning: …</c>.</summary>
    public static IReadOnlyList<string> Log => [.. Current._log];

    private static Stage Current => Running.Value!;

    /// <summary>Creates an application builder for the Production environment, on a free loopback port.</summary>
    /// <param name="settings">Its configuration, such as <c>Catga:Jobs:QueueLimits:default=0</c>.</param>
    public static WebApplicationBuilder CreateBuilder(params string[] settings)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(new WebApplicationOptions
        {
            Args = ["hostBuilder:reloadConfigOnChange=false", .. settings],
            EnvironmentName = "Production",
            ContentRootPath = Current._servers.CreateFolder(),
        });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders().AddProvider(new Logger(Current._log));
        return builder;
    }

    /// <summary>
    /// Creates a builder for an application that knows its port before startup, as a cluster node must.
    /// </summary>
    public static WebApplicationBuilder CreateNodeBuilder(params string[] settings)
    {
        WebApplicationBuilder builder = CreateBuilder(["Cluster:Secret=a secret that only these programs know", .. settings]);
        builder.WebHost.UseUrls($"http://127.0.0.1:{FreePorts.Choose(1)[0]}");
        return builder;
    }

    /// <summary>Returns addresses on which the nodes of a cluster can listen.</summary>
    public static string[] NewAddresses(int count) => [.. FreePorts.Choose(count).Select(port => $"http://127.0.0.1:{port}")];

    /// <summary>Returns an empty folder, which is deleted after the tests.</summary>
    public static string NewFolder() => Current._servers.CreateFolder();

    /// <summary>Starts an application, which stops when the program ends.</summary>
    public static async Task<WebApplication> StartAsync(WebApplication application)
    {
        Current._applications.Push(application);
        await application.StartAsync(TestContext.Current.CancellationToken);
        return application;
    }

    /// <summary>Creates the database of a context, and starts the application.</summary>
    public static async Task<WebApplication> StartAsync<TContext>(WebApplication application)
        where TContext : DbContext
    {
        await InScopeAsync(application, (TContext context) => context.Database.EnsureCreatedAsync());
        return await StartAsync(application);
    }

    /// <summary>Uses a service in a scope of its own.</summary>
    public static async Task<TResult> InScopeAsync<TService, TResult>(
        WebApplication application, Func<TService, Task<TResult>> use)
        where TService : notnull
    {
        await using AsyncServiceScope scope = application.Services.CreateAsyncScope();
        return await use(scope.ServiceProvider.GetRequiredService<TService>());
    }

    public static HttpClient ClientOf(WebApplication application) => new() { BaseAddress = new(application.Urls.First()) };

    /// <summary>Returns the connection string of a database that does not exist yet.</summary>
    public static string NewSqlite() => $"Data Source={Path.Combine(Current._servers.CreateFolder(), "database")}";

    /// <inheritdoc cref="NewSqlite"/>
    public static async Task<string> NewPostgresAsync() =>
        $"{await Current._servers.Postgres};Connection Idle Lifetime=10;Database=d{Guid.NewGuid():N}";

    /// <inheritdoc cref="NewSqlite"/>
    public static async Task<string> NewMariaDbAsync() => $"{await Current._servers.MariaDb};Database=d{Guid.NewGuid():N}";

    /// <summary>Returns the address of the RabbitMQ that all programs share. Give each queue a new name.</summary>
    public static Task<Uri> BrokerAsync() => Current._servers.Broker;

    public static Task UntilAsync(string what, Func<Task<bool>> condition) =>
        Poll.UntilAsync(what, condition, TimeSpan.FromMinutes(1));

    public static Task UntilAsync(string what, Func<bool> condition) => UntilAsync(what, () => Task.FromResult(condition()));

    /// <summary>Counts the entries of the log that contain all of these texts.</summary>
    public static int Logged(params string[] texts) =>
        Log.Count(line => texts.All(text => line.Contains(text, StringComparison.Ordinal)));

    public async ValueTask DisposeAsync()
    {
        foreach (WebApplication application in _applications)
        {
            if (application.Lifetime is { ApplicationStarted.IsCancellationRequested: true, ApplicationStopped.IsCancellationRequested: false })
                await application.StopAsync();
            await application.DisposeAsync();
        }

        foreach (string line in _log.Where(line => !line.StartsWith("Information", StringComparison.Ordinal)).Take(10))
            TestContext.Current.TestOutputHelper?.WriteLine(line);
    }

    internal async Task RunAsync(Assembly program)
    {
        Running.Value = this;

        // The entry point would block a thread until this method has ended.
        MethodInfo main = program.EntryPoint!.DeclaringType!.GetMethod("<Main>$", BindingFlags.NonPublic | BindingFlags.Static)!;
        if (main.Invoke(obj: null, [Array.Empty<string>()]) is Task running)
            await running.WaitAsync(TimeSpan.FromMinutes(5), TimeProvider.System);
    }

    private sealed class Logger(ConcurrentQueue<string> lines) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        void ILogger.Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            lines.Enqueue($"{logLevel}: {formatter(state, exception)} {exception?.Message}");

        public void Dispose()
        {
            // The program can still read the lines.
        }
    }
}
