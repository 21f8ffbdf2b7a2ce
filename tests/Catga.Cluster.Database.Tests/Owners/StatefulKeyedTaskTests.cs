using System.Collections.Concurrent;
using Catga.Cluster.Database.Tests.Notes;
using Catga.Cluster.KeyedTasks;
using Catga.EntityFrameworkCore;
using Catga.Testing;
using Catga.TestKit.Databases;
using Catga.TestKit.Waiting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using static Catga.Cluster.Database.Tests.Owners.GuideSamples;

namespace Catga.Cluster.Database.Tests.Owners;

/// <summary>Clients increment the counters of two tenants through nodes that don't own them, while the keys move.</summary>
public sealed class StatefulKeyedTaskTests(DatabaseServersFixture servers)
{
    private const int ClientsPerTenant = 2;

    private readonly ConcurrentQueue<(string Tenant, long Value)> _acknowledged = new();
    private readonly ConcurrentDictionary<IServiceProvider, int> _sendsInProgress = new();
    private readonly Lock _lock = new();
    private IServiceProvider[] _nodes = [];
    private int _failed;
    private volatile bool _isDone;

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Kind", "RealTime")]
    public async Task No_acknowledged_increment_is_lost_in_drains_moves_and_a_rolling_restart()
    {
        string connection = await CreateDatabaseAsync(servers);
        await using InProcessReplicaCluster replicas = await InProcessReplicaCluster.StartAsync(
            DatabaseKind.Postgres,
            connection,
            count: 3,
            static services => services.ConfigureDbContext<NoteContext>(UseSampleTables, ServiceLifetime.Singleton).AddCounters(),
            usesRealTime: true);
        await replicas.LeaderAsync();
        Task clients = StartClients(replicas.Nodes.Select(node => node.Services));

        await DrainAndMoveAsync(nameof(Counter));
        for (int index = 0; index < replicas.Nodes.Count; index++)
        {
            await RemoveAsync(replicas.Nodes[index].Services);
            await replicas.RestartAsync(index);
            lock (_lock)
                _nodes = [.. replicas.Nodes.Select(node => node.Services)];
            await WaitForIncrementsAsync();
        }

        _isDone = true;
        await clients;
        await VerifyAsync(connection);
    }

    [Fact]
    public async Task The_next_save_does_not_store_an_increment_whose_save_has_failed()
    {
        string connection = await CreateDatabaseAsync(servers);
        await using NoteContext database = Open(connection);
        Counter counter = new(database);
        await counter.LoadAsync("contoso", new FencingToken(1), TestToken);
        database.SavingChanges += Reject;
        await Assert.ThrowsAsync<IOException>(() => counter.IncrementAsync(TestToken));
        database.SavingChanges -= Reject;

        await counter.IncrementAsync(TestToken);

        Assert.Equal(1, await database.Set<CounterRow>().Select(row => row.Value).SingleAsync(TestToken));

        static void Reject(object? sender, SavingChangesEventArgs saving) => throw new IOException("The database is down.");
    }

    [Fact]
    public async Task A_counter_that_saves_only_when_it_stops_loses_nothing_in_drains_moves_and_shutdowns()
    {
        string connection = await CreateDatabaseAsync(servers);
        await using TestCluster cluster = await TestCluster.StartAsync(
            services => services
                .AddDbContext<NoteContext>(options => NoteContext.Connect(options, DatabaseKind.Postgres, connection))
                .ConfigureDbContext<NoteContext>(UseSampleTables)
                .AddCatga().AddCatgaEntityFramework<NoteContext>().AddViewCounters(),
            cancellationToken: TestToken);
        await cluster.SpreadKeysAsync<ViewCounter>();
        Task clients = StartClients(cluster.Nodes.Select(node => node.Services));

        await DrainAndMoveAsync(nameof(ViewCounter));
        foreach (TestNode node in cluster.Nodes.Take(2))
        {
            await RemoveAsync(node.Services);
            await cluster.StopAsync(node);
            await WaitForIncrementsAsync();
        }

        _isDone = true;
        await clients;
        await cluster.StopAsync(cluster.Nodes[0]);
        await VerifyAsync(connection);
    }

    private static bool Owns(IServiceProvider node, string tenant) =>
        node.GetRequiredService<KeyedTaskHost>().Tasks.Any(task => task.Runs.Any(run => run.Key == tenant));

    private static string NameOf(IServiceProvider node) => node.GetRequiredService<IClusterCoordinator>().NodeId;

    // These operations are unavailable for a few seconds after a change of the leader.
    private static Task ChangeAsync(string what, Func<ValueTask<CatgaResult<Unit>>> change) =>
        Poll.UntilAsync(what, async () => (await change()).IsSuccess);

    private Task StartClients(IEnumerable<IServiceProvider> nodes)
    {
        _nodes = [.. nodes];
        return Task.WhenAll(Tenants.SelectMany(tenant => Enumerable.Range(0, ClientsPerTenant)
            .Select(client => Task.Run(() => IncrementUntilDoneAsync(tenant, client), TestToken))));
    }

    private async Task IncrementUntilDoneAsync(string tenant, int client)
    {
        while (!_isDone)
        {
            IServiceProvider node;
            lock (_lock)
            {
                IServiceProvider[] others = [.. _nodes.Where(each => !Owns(each, tenant)).DefaultIfEmpty(_nodes[0])];
                node = others[client % others.Length];
                _sendsInProgress.AddOrUpdate(node, 1, static (_, count) => count + 1);
            }

            await using (AsyncServiceScope scope = node.CreateAsyncScope())
            {
                IMediator mediator = scope.ServiceProvider.GetRequiredService<IMediator>();
                if (await mediator.SendAsync(new Increment(tenant), TestToken) is { IsSuccess: true, Value: var value })
                    _acknowledged.Enqueue((tenant, value));
                else
                    Interlocked.Increment(ref _failed);
            }

            _sendsInProgress.AddOrUpdate(node, 0, static (_, count) => count - 1);
        }
    }

    /// <summary>Stops sending through a node, as a load balancer does before a shutdown.</summary>
    private Task RemoveAsync(IServiceProvider node)
    {
        lock (_lock)
            _nodes = [.. _nodes.Except([node])];
        return Poll.UntilAsync("the node's sends have ended", () => Task.FromResult(_sendsInProgress.GetValueOrDefault(node) == 0));
    }

    private async Task DrainAndMoveAsync(string task)
    {
        IClusterControl control = _nodes[0].GetRequiredService<IClusterControl>();
        await WaitForIncrementsAsync();
        foreach (string tenant in Tenants)
        {
            string owner = NameOf(await Poll.UntilAsync(
                "the key has an owner", () => Task.FromResult(Array.Find(_nodes, node => Owns(node, tenant)))));
            await ChangeAsync("the node is drained", () => control.DrainNodeAsync(owner, TestToken));
            await WaitForIncrementsAsync();
            await ChangeAsync("the node is resumed", () => control.ResumeNodeAsync(owner, TestToken));
            await ChangeAsync("the key has moved", () => control.MoveKeyAsync(task, tenant, owner, TestToken));
            await WaitForIncrementsAsync();
        }
    }

    private Task WaitForIncrementsAsync()
    {
        int before = _acknowledged.Count;
        return Poll.UntilAsync("both counters accept increments", () => Task.FromResult(
            Tenants.All(tenant => _acknowledged.Skip(before).Count(each => each.Tenant == tenant) >= 10)));
    }

    // After a lost increment, the next one would be acknowledged with the same value.
    private async Task VerifyAsync(string connection)
    {
        TestContext.Current.TestOutputHelper?.WriteLine($"{_acknowledged.Count} increments were acknowledged, and {_failed} failed.");
        Assert.Empty(_acknowledged.CountBy(each => each).Where(each => each.Value > 1).Select(each => each.Key).Take(10));
        await using NoteContext database = Open(connection);
        foreach (string tenant in Tenants)
        {
            long[] values = [.. _acknowledged.Where(each => each.Tenant == tenant).Select(each => each.Value)];
            CounterRow row = await database.Set<CounterRow>().SingleAsync(each => each.Id == tenant, TestToken);
            Assert.InRange(row.Value, values.Max(), values.Length + _failed);
        }
    }
}
