using System.Net;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Transport;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Raft.Tests.Hosting.Streams;

/// <summary>The transport's endpoint is added automatically, before the application's middleware.</summary>
public sealed class TransportEndpointRegistrationTests
{
    [Fact]
    public async Task The_transport_endpoint_runs_before_middleware_that_rejects_requests()
    {
        await using TransportTestHost two = await TransportTestHost.StartAsync("two");
        await using WebApplication application = Build(application => application.Use(RefuseAll));
        RaftTransport transport = await StartAsync(application);

        // The application knows no peer. If it dialled too, they would connect even if its endpoint rejected
        // everything.
        two.Transport.SetPeers([new Uri(application.Urls.First())]);

        await Poll.UntilAsync("they have met", () => transport.Find(two.Self.Node) == two.Self);
        using HttpClient client = new();
        using HttpRequestMessage request = new(HttpMethod.Get, new Uri(application.Urls.First()));
        request.Headers.Host = "elsewhere.example";
        using HttpResponseMessage refused = await client.SendAsync(request, TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.Unauthorized, refused.StatusCode);
        Assert.Same(transport, application.Services.GetRequiredService<IRaftTransport>());
    }

    private static WebApplication Build(Action<WebApplication> configure)
    {
        // The local endpoint sorts after all others, so the peer opens the connection.
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.WebHost.UseSetting("AllowedHosts", "elsewhere.example");
        builder.Services.AddSingleton(new RaftTransportOptions
        {
            LocalEndpoint = new Uri("http://zzz:1"), Secret = TransportTestHost.Secret,
        });
        builder.Services.AddRaftTransport();
        WebApplication application = builder.Build();
        configure(application);
        return application;
    }

    private static async Task<RaftTransport> StartAsync(WebApplication application)
    {
        await application.StartAsync(TestContext.Current.CancellationToken);
        RaftTransport transport = application.Services.GetRequiredService<RaftTransport>();
        Uri address = new("http://zzz:1");
        transport.Start(new TransportEventRecorder(new PeerHello
        {
            Self = new MemberId("application", 1),
            Endpoint = address,
            Bootstrap = [],
            Founding = null,
            JoinsExisting = false,
            BornAt = 1,
            SupportedFeatureLevel = 1,
            CommittedFeatureLevel = 0,
        }));
        return transport;
    }

    private static Task RefuseAll(HttpContext context, RequestDelegate next)
    {
        context.Response.StatusCode = StatusCodes.Status401Unauthorized;
        return Task.CompletedTask;
    }
}
