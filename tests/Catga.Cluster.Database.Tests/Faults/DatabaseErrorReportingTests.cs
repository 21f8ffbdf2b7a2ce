using System.Collections.Concurrent;
using Catga.Cluster.Database.Tests.Notes;
using Catga.EntityFrameworkCore;
using Catga.TestKit.Databases;
using Catga.TestKit.Waiting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Catga.Cluster.Database.Tests.Faults;

/// <summary>What a replica reports when its database has a problem, and how it recovers.</summary>
public sealed class DatabaseErrorReportingTests(DatabaseServersFixture servers)
{
    private static readonly TimeSpan PatienceOfProbe = TimeSpan.FromSeconds(8);

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [EveryDatabase]
    [InlineData(DatabaseKind.SqlServer)]
    public async Task A_replica_reports_that_the_table_of_the_leases_is_missing(DatabaseKind kind)
    {
        string connection = await NoteContext.CreateAsync(servers, kind);
        await using NoteContext database = NoteContext.Open(kind, connection);

        await RecoverAsync(
            kind, connection, "The database does not have the CatgaLeases table.",
            () => RunAsync(database, kind == DatabaseKind.MariaDb ? "DROP TABLE `CatgaLeases`" : "DROP TABLE \"CatgaLeases\""),
            () => database.CreateCatgaTablesAsync(TestToken));
    }

    [Fact]
    public async Task Without_permissions_a_replica_reports_the_database_error()
    {
        string connection = await NoteContext.CreateAsync(servers, DatabaseKind.Postgres);
        await using NoteContext database = NoteContext.Open(DatabaseKind.Postgres, connection);
        string role = $"role_{Guid.NewGuid():N}";
        await RunAsync(database, $"CREATE ROLE {role} LOGIN; GRANT ALL ON ALL TABLES IN SCHEMA public TO {role}");

        await RecoverAsync(
            DatabaseKind.Postgres, connection.Replace("Username=postgres", $"Username={role}", StringComparison.Ordinal),
            "permission denied for table CatgaLeases",
            () => RunAsync(database, $"REVOKE ALL ON ALL TABLES IN SCHEMA public FROM {role}"),
            () => RunAsync(database, $"GRANT ALL ON ALL TABLES IN SCHEMA public TO {role}"));
    }

    [Fact]
    public async Task Without_the_database_a_replica_waits_until_it_is_created()
    {
        string connection = NoteContext.NewConnection(servers, DatabaseKind.Postgres);
        await using NoteContext prepared = NoteContext.Open(DatabaseKind.Postgres, $"{connection}_new;Pooling=false");
        await using NoteContext server = NoteContext.Open(DatabaseKind.Postgres, servers.Postgres);
        await prepared.Database.EnsureCreatedAsync(TestToken);
        string name = new NpgsqlConnectionStringBuilder(connection).Database!;
        ConcurrentQueue<string> log = [];

        Task<InProcessReplicaCluster> start = InProcessReplicaCluster.StartAsync(
            DatabaseKind.Postgres, connection, count: 1, services => services.AddSingleton<ILoggerProvider>(new RecordingLogger(log)));
        await Poll.UntilAsync("startup waits", () => log.Any(line => line.Contains("Startup is waiting", StringComparison.Ordinal)));
        await RunAsync(server, $"ALTER DATABASE {name}_new RENAME TO {name}");
        await using InProcessReplicaCluster replica = await start;
        await replica.LeaderAsync();

        Assert.Contains("does not exist", Assert.Single(log, line => line.Contains("Startup is waiting", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task After_a_failover_a_replica_discards_the_connections_that_stay_read_only()
    {
        string connection = await NoteContext.CreateAsync(servers, DatabaseKind.Postgres);
        await using NoteContext database = NoteContext.Open(DatabaseKind.Postgres, $"{connection};Pooling=false");
        string role = $"role_{Guid.NewGuid():N}";
        await RunAsync(database, $"CREATE ROLE {role} LOGIN; GRANT ALL ON ALL TABLES IN SCHEMA public TO {role}");
        await using NpgsqlConnection ofRole = new(connection.Replace("Username=postgres", $"Username={role}", StringComparison.Ordinal));

        await RecoverAsync(
            DatabaseKind.Postgres, ofRole.ConnectionString, "in a read-only transaction",
            async () =>
            {
                await RunAsync(database, $"ALTER ROLE {role} SET default_transaction_read_only = on");
                NpgsqlConnection.ClearPool(ofRole);
                await RunAsync(database, $"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '{role}'");
            },
            () => RunAsync(database, $"ALTER ROLE {role} RESET default_transaction_read_only"));
    }

    [Fact]
    public async Task Renewing_the_node_lease_does_not_clear_a_problem_with_the_leader_lease()
    {
        string connection = await NoteContext.CreateAsync(servers, DatabaseKind.Postgres);
        await using NoteContext database = NoteContext.Open(DatabaseKind.Postgres, connection);
        await RunAsync(database, """ALTER TABLE "CatgaLeases" ADD CONSTRAINT nobody CHECK ("Name" <> 'leader')""");
        await using InProcessReplicaCluster replica = await InProcessReplicaCluster.StartAsync(DatabaseKind.Postgres, connection, count: 1);

        await replica.UntilAsync("the node has renewed its lease", () => database.Database
            .SqlQuery<long>($"""SELECT "Version" AS "Value" FROM "CatgaLeases" """).AnyAsync(version => version > 5, TestToken));

        Assert.Single(replica.Log, line => line.Contains("update the cluster leases", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_health_check_and_the_log_say_that_two_replicas_have_the_same_name()
    {
        string connection = await NoteContext.CreateAsync(servers, DatabaseKind.Postgres);
        await using InProcessReplicaCluster replicas = await InProcessReplicaCluster.StartAsync(
            DatabaseKind.Postgres, connection, more: services => services.Configure<RaftClusterConfiguration>(node => node.NodeId = "shop"));

        await replicas.UntilAsync("the log names the setting, and a node leads", () => Task.FromResult(
            replicas.Log.Any(line => line.Contains("its own Cluster:NodeId", StringComparison.Ordinal))
            && replicas.Nodes.Count(node => InProcessReplicaCluster.CoordinatorOf(node).IsLeader) == 1));

        int second = InProcessReplicaCluster.CoordinatorOf(replicas.Nodes[0]).IsLeader ? 1 : 0;
        HealthReportEntry health = await replicas.CheckHealthAsync(second).WaitAsync(PatienceOfProbe, TestToken);
        Assert.Equal(
            (HealthStatus.Unhealthy, "Another process has the same name as this node. See the log for details."),
            (health.Status, health.Description));
    }

    /// <summary>Causes a problem for a running replica, and removes it when the replica has reported it.</summary>
    private static async Task RecoverAsync(DatabaseKind kind, string connection, string reason, Func<Task> damage, Func<Task> repair)
    {
        await using InProcessReplicaCluster replica = await InProcessReplicaCluster.StartAsync(kind, connection, count: 1);
        string[] Reports() => [.. replica.Log.Where(line => line.Contains("cannot read or update", StringComparison.Ordinal))];
        await replica.LeaderAsync();
        await replica.WaitForPassesAsync();

        await damage();
        await replica.UntilAsync("the problem is in the log, and the lease has run out", () =>
            Task.FromResult(Reports().Length > 0 && !InProcessReplicaCluster.CoordinatorOf(replica.Nodes[0]).IsLeader));
        HealthReportEntry health = await replica.CheckHealthAsync(0).WaitAsync(PatienceOfProbe, TestToken);
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        Assert.StartsWith("This node cannot reach the cluster leases", health.Description, StringComparison.Ordinal);
        await repair();

        await replica.LeaderAsync();
        Assert.Contains(reason, Assert.Single(Reports()));
        Assert.Equal(HealthStatus.Healthy, (await replica.CheckHealthAsync(0)).Status);
    }

    private static async Task RunAsync(NoteContext database, string statement) =>
        await database.Database.ExecuteSqlRawAsync(statement, TestToken);
}
