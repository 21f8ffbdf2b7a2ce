using System.Security.Cryptography.X509Certificates;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Transport;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Raft.Tests.Hosting.Fakes;

/// <summary>A transport on a real Kestrel and real sockets, without a Raft node behind it.</summary>
internal sealed class TransportTestHost : IAsyncDisposable
{
    public const string Secret = "a secret that all of them know";

    private readonly WebApplication _server;

    private TransportTestHost(WebApplication server, Uri address, MemberId self, TransportTestHostSettings settings)
    {
        _server = server;
        Address = address;

        // On an overloaded machine, the default timeouts close healthy connections, so nodes connect twice. A test of a
        // timeout sets its own.
        RaftTransportOptions options = settings.Adjust(new RaftTransportOptions
        {
            LocalEndpoint = address,
            Secret = settings.Secret,
            HandshakeTimeout = TimeSpan.FromMinutes(1),
            SilenceLimit = TimeSpan.FromMinutes(1),
        });
        Events = new TransportEventRecorder(new PeerHello
        {
            Self = self,
            Endpoint = address,
            Bootstrap = [],
            Founding = null,
            JoinsExisting = false,
            BornAt = settings.BornAt,
            SupportedFeatureLevel = 1,
            CommittedFeatureLevel = 0,
        });
        Transport = new RaftTransport(options, settings.Clock, Log.For<RaftTransport>());
        Endpoint = new PeerEndpoint(
            options, Transport, new ActiveRequestCounter(), TimeProvider.System, Log.For<PeerEndpoint>());
    }

    public Uri Address { get; }

    public int Port => Address.Port;

    public NodeLogRecorder Log { get; } = new();

    public TransportEventRecorder Events { get; }

    public RaftTransport Transport { get; }

    public PeerEndpoint Endpoint { get; }

    public MemberId Self => Events.Self.Self;

    /// <summary>Runs a node that has not started its transport yet.</summary>
    public static async Task<TransportTestHost> CreateAsync(string name, TransportTestHostSettings? settings = null)
    {
        settings ??= new TransportTestHostSettings();
        TransportTestHost? node = null;
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelHttpsConfiguration();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(
            System.Net.IPAddress.Loopback, settings.Port, listen =>
            {
                if (settings.Certificate is { } certificate)
                    listen.UseHttps(https => UseCertificate(https, certificate));
            }));
        WebApplication server = builder.Build();
        server.Run(context => Volatile.Read(ref node) is { } ready
            ? ready.Endpoint.InvokeAsync(context)
            : SayUnavailable(context));
        await server.StartAsync(TestContext.Current.CancellationToken);

        string bound = server.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.First();
        Volatile.Write(ref node, new TransportTestHost(server, new Uri(bound), new MemberId(name, settings.Incarnation), settings));
        return node;
    }

    /// <summary>Runs a node that accepts peers.</summary>
    public static async Task<TransportTestHost> StartAsync(string name, TransportTestHostSettings? settings = null)
    {
        TransportTestHost node = await CreateAsync(name, settings);
        node.Transport.Start(node.Events);
        return node;
    }

    public static Task MetAsync(TransportTestHost one, TransportTestHost other) => Poll.UntilAsync(
        $"{one.Self} and {other.Self} have met",
        () => one.Transport.Find(other.Self.Node) == other.Self && other.Transport.Find(one.Self.Node) == one.Self
            && one.Events.MetCount > 0 && other.Events.MetCount > 0); // The event follows shortly after the connection.

    public override string ToString() =>
        $"{Self} was told [{string.Join(", ", Events.Told.TakeLast(20).Select(told => told.What))}], "
        + $"and has logged:\n{string.Join('\n', Log.Lines.TakeLast(20))}";

    public async ValueTask DisposeAsync()
    {
        await Transport.DisposeAsync();
        await _server.DisposeAsync();
    }

    private static void UseCertificate(HttpsConnectionAdapterOptions https, X509Certificate2 certificate)
    {
        https.ServerCertificate = certificate;
        https.ClientCertificateMode = ClientCertificateMode.AllowCertificate;
        https.AllowAnyClientCertificate();
    }

    private static Task SayUnavailable(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        return Task.CompletedTask;
    }
}
