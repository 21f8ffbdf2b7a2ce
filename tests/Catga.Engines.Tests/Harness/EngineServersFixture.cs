using Catga.Cluster.Database;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.DotNext;
using Catga.Cluster.Kubernetes;
using Catga.Engines.Tests.Harness;
using Catga.Engines.Tests.Shops;
using Catga.Service;
using Catga.TestKit.Databases;
using Catga.TestKit.Engines;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

[assembly: AssemblyFixture(typeof(EngineServersFixture))]

namespace Catga.Engines.Tests.Harness;

/// <summary>The servers that the engines need. Each one starts when the first test needs it.</summary>
public sealed class EngineServersFixture : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("catga-comparison-").FullName;
    private readonly Lazy<Task<PostgresServer>> _postgres;
    private readonly Lazy<Task<EtcdTestCluster>> _etcd = new(() => EtcdTestCluster.StartAsync());
    private readonly Lazy<Task<KubernetesServer>> _kubernetes = new(KubernetesServer.StartAsync);

    public EngineServersFixture() => _postgres = new(StartPostgresAsync);

    public async ValueTask DisposeAsync()
    {
        await EndAsync(_postgres);
        await EndAsync(_etcd);
        await EndAsync(_kubernetes);
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Prepares a new cluster, and returns the calls that register one of its nodes.</summary>
    internal async Task<Action<IServiceCollection>> PrepareAsync(ElectionEngineKind engine)
    {
        string name = $"shop{Guid.NewGuid():N}";
        switch (engine)
        {
            case ElectionEngineKind.Raft:
                return services => services.AddScoped<IOrderRepository, StoredOrders>().WithReplicatedStore();
            case ElectionEngineKind.Database:
                string connection = await CreateDatabaseAsync(name);
                return services => services
                    .AddScoped<IOrderRepository, DatabaseOrders>()
                    .AddDbContext<ShopContext>(options => options.UseNpgsql(connection))
                    .WithDatabase<ShopContext>()
                    .UseLeader();
            case ElectionEngineKind.Etcd:
                Assert.SkipUnless(EtcdTestCluster.IsInstalled, "eng/install servers installs etcd.");
                string address = (await _etcd.Value).Addresses[0];
                return WithoutStore(services => services.AddEtcdEngine(address, name));
            case ElectionEngineKind.Kubernetes:
                KubernetesServer server = await _kubernetes.Value;
                return WithoutStore(services => services.AddSingleton(server.Configuration).AddKubernetesEngine(name));
            case ElectionEngineKind.ExistingDotNext:
                return WithoutStore(ApplicationOwnedDotNextHttpCluster.Register);
            case ElectionEngineKind.DotNextOverTcp:
                ApplicationOwnedDotNextTcpCluster cluster = new(Path.Combine(_folder, name));
                return WithoutStore(cluster.Register);
            default:
                return WithoutStore(services => services.AddDotNextEngine());
        }
    }

    internal async Task<string> CreateDatabaseAsync(string name)
    {
        Assert.SkipUnless(PostgresServer.IsInstalled, "eng/install servers installs PostgreSQL.");
        string connection = $"{(await _postgres.Value).Connection};Database={name};Connection Idle Lifetime=10";
        await using ShopContext context = new(new DbContextOptionsBuilder<ShopContext>().UseNpgsql(connection).Options);
        await context.Database.EnsureCreatedAsync();
        return connection;
    }

    private static Action<IServiceCollection> WithoutStore(Action<IServiceCollection> choose)
    {
        OrdersInMemory orders = new();
        return services =>
        {
            choose(services.AddSingleton<IOrderRepository>(orders).AddCatgaCluster());
            services.AddHealthChecks().AddClusterHealthCheck();
        };
    }

    private static async Task EndAsync<T>(Lazy<Task<T>> server)
        where T : IAsyncDisposable
    {
        if (server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
            await (await server.Value).DisposeAsync();
    }

    private async Task<PostgresServer> StartPostgresAsync()
    {
        PostgresServer server = new(_folder);
        await server.StartAsync();
        return server;
    }
}
