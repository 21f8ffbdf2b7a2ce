using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.TestKit.Logs;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Dashboard.Tests.Endpoints;

/// <summary>A small application with the dashboard, on one node.</summary>
internal sealed class DashboardTestApplication : IAsyncDisposable
{
    /// <summary>The header that the policy of the tests demands.</summary>
    public const string Operator = "X-Operator";

    /// <summary>
    /// The collection of all tests with such an application. They run sequentially, because the page counts the
    /// requests of its whole process.
    /// </summary>
    public const string Collection = "One application at a time";

    private readonly WebApplication _application;

    private DashboardTestApplication(WebApplication application, LogLineRecorder log)
    {
        (_application, Log) = (application, log);
        Http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false })
        {
            BaseAddress = new Uri(application.Urls.Single()),
        };
    }

    public HttpClient Http { get; }

    public LogLineRecorder Log { get; }

    public IServiceProvider Services => _application.Services;

    public static async Task<DashboardTestApplication> StartAsync(
        string environment,
        Action<RouteGroupBuilder>? protect = null,
        Action<IServiceCollection>? configure = null,
        Func<WebApplication, IEndpointRouteBuilder>? mapParent = null)
    {
        LogLineRecorder log = new();
        WebApplicationBuilder builder =
            WebApplication.CreateBuilder(new WebApplicationOptions { EnvironmentName = environment });
        builder.Logging.ClearProviders().AddProvider(log);
        builder.Services.AddAuthentication().AddCookie();
        builder.Services.AddAuthorization();
        builder.Services.AddInMemoryOutbox();
        builder.Services.AddCatgaCluster();
        builder.Services.AddOutboxProcessor();
        configure?.Invoke(builder.Services);
        WebApplication application = builder.Build();
        application.Urls.Add("http://127.0.0.1:0");
        RouteGroupBuilder dashboard = (mapParent?.Invoke(application) ?? application).MapCatgaDashboard();
        protect?.Invoke(dashboard);
        await application.StartAsync();
        await application.Services.GetRequiredService<IClusterCoordinator>().WaitForLeadershipAsync();
        return new DashboardTestApplication(application, log);
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await _application.DisposeAsync();
    }
}
