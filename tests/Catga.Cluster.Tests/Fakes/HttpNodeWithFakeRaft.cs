using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Forwarding;
using Catga.Raft.Hosting;
using Catga.TestKit.Logs;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Tests.Fakes;

/// <summary>A node that listens on a local port and has a Raft host that the test controls.</summary>
internal sealed class HttpNodeWithFakeRaft : IAsyncDisposable
{
    internal const string Secret = "a secret of many letters";

    private readonly WebApplication _application;

    private HttpNodeWithFakeRaft(WebApplication application, FakeRaftHost host, LogLineRecorder log) =>
        (_application, Host, Log) = (application, host, log);

    internal FakeRaftHost Host { get; }

    internal LogLineRecorder Log { get; }

    internal string Endpoint => Host.Status.Endpoint.GetLeftPart(UriPartial.Authority);

    /// <summary>The random number that identifies this process, chosen at startup.</summary>
    internal string Number => Services.GetRequiredService<RequestSigner>().Number;

    internal IServiceProvider Services => _application.Services;

    internal IMediator Mediator => Services.GetRequiredService<IMediator>();

    internal CallLog CallLog => Services.GetRequiredService<CallLog>();

    internal Parking Parking => Services.GetRequiredService<Parking>();

    internal static async Task<HttpNodeWithFakeRaft> StartAsync(
        string endpoint,
        Action<WebApplicationBuilder>? configure = null,
        Action<WebApplication>? map = null)
    {
        FakeRaftHost host = new(endpoint);
        LogLineRecorder log = new();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls(endpoint);
        builder.Logging.ClearProviders().AddProvider(log).SetMinimumLevel(LogLevel.Debug);
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Cluster:LocalNodeEndpoint"] = endpoint,
            ["Cluster:Secret"] = Secret,
            ["Cluster:Forwarding:Timeout"] = "00:01:00", // The machine may be busy.
        });
        builder.Services
            .AddSingleton<IRaftHost>(host)
            .AddSingleton<CallLog>()
            .AddSingleton<Parking>()
            .AddCatga();
        builder.Services.AddCatgaCluster();
        configure?.Invoke(builder);
        WebApplication application = builder.Build();
        map?.Invoke(application);
        await application.StartAsync();
        return new HttpNodeWithFakeRaft(application, host, log);
    }

    internal Task StopAsync(CancellationToken cancellationToken = default) => _application.StopAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _application.DisposeAsync();
        Host.Dispose();
    }
}
