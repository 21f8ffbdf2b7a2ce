using System.Collections.Concurrent;
using Catga.TestKit.Databases;
using Catga.TestKit.Logs;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using WorkNode;

namespace Catga.Jobs.Tests.Harness;

/// <summary>Two replicas of a service on one store. With a database, their clocks move only when the test advances them.</summary>
internal sealed class TwoReplicaTestApplication(DatabaseServersFixture servers, StoreKind store) : IAsyncDisposable
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);

    private readonly LogLineRecorder _log = new();
    private readonly List<IHost> _hosts = [];
    private readonly string _database = $"work_{Guid.NewGuid():N}";
    private readonly DateTimeOffset _start = new(2026, 6, 1, 12, 0, 0, TimeSpan.Zero);
    private TestCluster? _cluster;

    internal static CancellationToken TestToken => TestContext.Current.CancellationToken;

    internal Func<Call, Task> Act { get; set; } = static _ => Task.CompletedTask;

    /// <summary>Changes the options of a replica, by its number.</summary>
    internal Action<int, JobOptions>? Configure { get; init; }

    internal Action<IServiceCollection>? More { get; init; }

    /// <summary>The maximum number of connections per replica.</summary>
    internal int PoolSize { get; init; } = 100;

    /// <summary>The connection string for PostgreSQL or MariaDB; null for a new database.</summary>
    internal string? Connection { get; init; }

    internal ConcurrentQueue<Call> Calls { get; } = [];

    /// <summary>A gate on which handlers can block until the test opens it.</summary>
    internal TaskCompletionSource Gate { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The services of the replicas. With the replicated store, the first one leads.</summary>
    internal List<IServiceProvider> Replicas { get; } = [];

    internal TestCluster Cluster => _cluster!;

    /// <summary>The clock of the cluster, or of the first replica.</summary>
    internal FakeTimeProvider Clock => _cluster?.Clock ?? (FakeTimeProvider)Replicas[0].GetRequiredService<TimeProvider>();

    /// <summary>The scheduler of the last replica, which is a follower.</summary>
    internal IJobScheduler Jobs => Replicas[^1].GetRequiredService<IJobScheduler>();

    internal string Log => string.Join('\n', _log.Lines);

    internal async Task<TwoReplicaTestApplication> StartAsync(int replicas = 2)
    {
        if (store == StoreKind.Replicated)
        {
            int number = 0;
            _cluster =
                await TestCluster.StartAsync(services => Register(services, number++, null), replicas, TestToken);
            Replicas.AddRange(_cluster.Nodes.Select(node => node.Services));
        }

        while (Replicas.Count < replicas)
            await AddReplicaAsync();
        return this;
    }

    internal Task<IHost> AddReplicaAsync() => AddReplicaAsync(_start);

    internal async Task<IHost> AddReplicaAsync(DateTimeOffset now)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder(["--environment=Production"]);
        builder.Services.AddSingleton<TimeProvider>(new FakeTimeProvider(now));
        int number = Replicas.Count;
        Register(builder.Services, number, options => Connect(options, number));
        IHost host = builder.Build();
        lock (_hosts)
            _hosts.Add(host);
        await using (AsyncServiceScope scope = host.Services.CreateAsyncScope())
            await scope.ServiceProvider.GetRequiredService<WorkContext>().Database.EnsureCreatedAsync(TestToken);
        await host.StartAsync(TestToken);
        lock (_hosts)
            Replicas.Add(host.Services);
        return host;
    }

    internal Task StopAsync(int replica) => _hosts[replica].StopAsync(TestToken);

    internal async Task<T> InScopeAsync<T>(Func<IServiceProvider, Task<T>> work)
    {
        await using AsyncServiceScope scope = Replicas[^1].CreateAsyncScope();
        return await work(scope.ServiceProvider);
    }

    internal async Task<Guid> EnqueueAsync(ICommand command, Guid? id = null) =>
        (await Jobs.EnqueueAsync(command, id, TestToken)).GetValueOrThrow();

    internal async Task<JobRun> FindAsync(Guid id) => (await Jobs.FindRunAsync(id, TestToken)).GetValueOrThrow();

    internal async Task<IReadOnlyList<JobRun>> FindAsync(RunSearch search) =>
        (await Jobs.FindRunsAsync(search, TestToken)).GetValueOrThrow();

    internal async Task<QueueStatus> ReadQueueAsync(string name) =>
        (await Jobs.ReadQueuesAsync(TestToken)).GetValueOrThrow().Single(queue => queue.Name == name);

    internal async Task<string[]> ReadEffectsAsync()
    {
        Effect[] effects = await InScopeAsync(services => services.GetRequiredService<IEffects>().ReadAsync());
        return [.. effects.OrderBy(effect => effect.Began).Select(effect => effect.Text)];
    }

    /// <summary>
    /// Waits until the queues are idle. Only PostgreSQL wakes other replicas, so these get some time.
    /// </summary>
    internal async Task<IReadOnlyList<JobRun>> RunUntilIdleAsync()
    {
        Task<IReadOnlyList<JobRun>> idle = Replicas[^1].RunUntilIdleAsync(TimeSpan.FromMinutes(1));
        await UntilAsync("idle queues", () => Task.FromResult(idle.IsCompleted));
        return await idle;
    }

    internal Task WaitForCallsAsync(int count) =>
        UntilAsync($"{count} calls", () => Task.FromResult(Calls.Count >= count));

    internal Task WaitForStateAsync(Guid id, JobRunState state, int? only = null) =>
        AdvanceUntilAsync($"the state {state}", async () => (await FindAsync(id)).State == state, only);

    /// <summary>Moves the clocks until a condition holds.</summary>
    /// <param name="what">What is awaited.</param>
    /// <param name="condition">The condition.</param>
    /// <param name="only">The only replica whose clock moves. To it, the other one looks frozen.</param>
    /// <param name="steps">The number of quarter seconds by which the clocks advance in each step.</param>
    internal Task AdvanceUntilAsync(string what, Func<Task<bool>> condition, int? only = null, int steps = 1) => UntilAsync(what, () =>
    {
        IEnumerable<TimeProvider> clocks = Replicas.Where((_, number) => only is null || number == only)
            .Select(replica => replica.GetRequiredService<TimeProvider>());
        foreach (FakeTimeProvider clock in _cluster is null ? clocks.Cast<FakeTimeProvider>() : [_cluster.Clock])
            clock.Advance(Step * steps);
        return condition();
    });

    /// <summary>Makes the replicas poll until a condition holds. Advancing the clocks could make a heartbeat time out.</summary>
    internal Task WakeUntilAsync(string what, Func<Task<bool>> condition) => UntilAsync(what, () =>
    {
        Replicas.ForEach(replica => replica.GetRequiredService<JobSignals>().WakeAll());
        return condition();
    });

    internal Task UntilAsync(string what, Func<Task<bool>> condition) =>
        Poll.UntilAsync(what, condition, describe: () => string.Join('\n', _log.Lines.TakeLast(10)));

    public async ValueTask DisposeAsync()
    {
        Gate.TrySetResult();
        foreach (IHost host in _hosts)
        {
            await host.StopAsync(CancellationToken.None);
            host.Dispose();
        }

        await (_cluster?.DrainAndDisposeAsync() ?? Task.CompletedTask);
        _log.Dispose();
    }

    private void Connect(DbContextOptionsBuilder options, int replica)
    {
        // Equal connection strings would share a pool. The idle connections of earlier tests must not fill the server.
        string own = $"Database={_database};Maximum Pool Size={PoolSize};Application Name=replica{replica}";
        _ = store switch
        {
            StoreKind.Postgres when Connection is not null => options.UseNpgsql(Connection),
            StoreKind.MariaDb when Connection is not null => options.UseMySql(Connection, MariaDbServer.Version),
            StoreKind.Postgres =>
                options.UseNpgsql($"{servers.Postgres};{own};Connection Idle Lifetime=2;Connection Pruning Interval=1"),
            StoreKind.MariaDb when OracleMySqlProvider.IsChosen =>
                options.UseOracleProvider($"{servers.MariaDb};Database={_database}"),
            StoreKind.MariaDb => options.UseMySql($"{servers.MariaDb};{own};Connection Idle Timeout=2", MariaDbServer.Version),
            StoreKind.SqlServer => options.UseSqlServerOrStandIn(SqlServerDatabases.ConnectionOf(servers, _database)),
            _ => options.UseSqlite($"Data Source={Path.Combine(servers.Folder, _database)}"),
        };
    }

    private void Register(IServiceCollection services, int number, Action<DbContextOptionsBuilder>? database)
    {
        services.AddLogging(logging => logging.ClearProviders().AddProvider(_log).SetMinimumLevel(LogLevel.Warning))
            .AddSingleton(new Script($"replica {number}") { Act = ActAsync })
            .AddWorkshop(database)
            .AddJobs(options => Configure?.Invoke(number, options));
        More?.Invoke(services);
    }

    private Task ActAsync(Call call)
    {
        // A test can replace the action as soon as it sees the call.
        Func<Call, Task> act = Act;
        Calls.Enqueue(call);
        return act(call);
    }
}

/// <summary>The stores that can keep queues for several replicas.</summary>
public enum StoreKind
{
    Sqlite,
    Postgres,
    MariaDb,
    Replicated,
    SqlServer,
}
