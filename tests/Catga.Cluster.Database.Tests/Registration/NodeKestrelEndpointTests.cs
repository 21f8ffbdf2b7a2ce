using System.Net;
using System.Net.Sockets;
using Catga.Cluster.Database.Tests.Notes;
using Catga.EntityFrameworkCore;
using Catga.TestKit.Databases;
using Catga.TestKit.Network;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Catga.Cluster.Database.Tests.Registration;

public sealed class NodeKestrelEndpointTests(DatabaseServersFixture servers)
{
    // Tests remove these checks, because one of them would wait for the database.
    private static readonly Type StartChecks =
        typeof(IMediator).Assembly.GetTypes().Single(type => type.Name == "IStartupCheck");

    [Fact]
    public async Task The_lease_contains_the_address_from_the_Kestrel_endpoints()
    {
        string address = $"http://127.0.0.1:{FreePorts.Choose(1)[0]}";
        string connection = await NoteContext.CreateAsync(servers, DatabaseKind.Sqlite);
        await using SingleNodeTestHost node = new(
            services => AddEngine(services, DatabaseKind.Sqlite, connection), $"Kestrel:Endpoints:Http:Url={address}");

        await node.StartAsync();
        await node.LeadsAsync();

        Assert.Equal(address, node.Cluster.LeaderEndpoint);
    }

    [Fact]
    public async Task Startup_reports_a_port_in_use_even_while_the_engine_is_connecting()
    {
        // This listener occupies the node's port, and also acts as a database that never responds.
        int port = FreePorts.Choose(1)[0];
        using TcpListener busy = new(IPAddress.Loopback, port);
        busy.Start();
        using FirstCaller caller = new(busy);
        SingleNodeTestHost node = new(
            services => AddEngine(services, DatabaseKind.Postgres, $"Host=127.0.0.1;Port={port};Username=nobody;Timeout=60")
                .RemoveAll(StartChecks)
                .Insert(0, ServiceDescriptor.Singleton<IHostedService>(caller)),
            $"urls=http://127.0.0.1:{port}",
            "Cluster:Lease=00:05:00");

        IOException failure = await Assert.ThrowsAsync<IOException>(
            () => HostingAbstractionsHostExtensions.RunAsync(node.Application, TestContext.Current.CancellationToken));

        Assert.Contains("address already in use", failure.Message);
    }

    private static IServiceCollection AddEngine(IServiceCollection services, DatabaseKind kind, string connection) => services
        .AddDbContextPool<NoteContext>(options => NoteContext.Connect(options, kind, connection))
        .AddCatgaEntityFramework<NoteContext>()
        .AddDatabaseEngine();

    /// <summary>Delays startup until the engine has begun to connect.</summary>
    private sealed class FirstCaller(TcpListener listener) : IHostedService, IDisposable
    {
        private Socket? _connection;

        public async Task StartAsync(CancellationToken cancellationToken) =>
            _connection = await listener.AcceptSocketAsync(cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public void Dispose() => _connection?.Dispose();
    }
}
