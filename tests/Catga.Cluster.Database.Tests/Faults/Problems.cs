using Catga.Cluster.Database.Tests.Notes;
using Catga.EntityFrameworkCore;
using Catga.EntityFrameworkCore.Tests.Databases;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Cluster.Database.Tests.Faults;

/// <summary>What a replica says when its database is not as it should be, and how it recovers.</summary>
public sealed class Problems(TestServers servers)
{
    private static readonly TimeSpan PatienceOfProbe = TimeSpan.FromSeconds(8);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [EveryDatabase]
    public async Task With_the_tables_of_the_last_release_it_names_the_missing_one(DatabaseKind kind)
    {
        string connection = await NoteContext.CreateAsync(servers, kind);
        await using NoteContext database = NoteContext.Open(kind, connection);
        await database.Database.ExecuteSqlRawAsync(
            kind == DatabaseKind.MariaDb ? "DROP TABLE `CatgaLeases`" : "DROP TABLE \"CatgaLeases\"", Cancelled);

        await RecoverAsync(
            kind, connection, "The database does not have the table CatgaLeases.",
            () => database.CreateCatgaTablesAsync(Cancelled));
    }

    [Fact]
    public async Task Without_rights_it_repeats_what_the_database_says()
    {
        string connection = await NoteContext.CreateAsync(servers, DatabaseKind.Postgres);
        await using NoteContext database = NoteContext.Open(DatabaseKind.Postgres, connection);
        string role = $"role_{Guid.NewGuid():N}";
        await RunAsync(database, $"CREATE ROLE {role} LOGIN");

        await RecoverAsync(
            DatabaseKind.Postgres, connection.Replace("Username=postgres", $"Username={role}", StringComparison.Ordinal),
            "permission denied for table CatgaLeases",
            () => RunAsync(database, $"GRANT ALL ON ALL TABLES IN SCHEMA public TO {role}"));
    }

    [Fact]
    public async Task Without_the_database_it_waits_until_somebody_creates_it()
    {
        string connection = NoteContext.NewConnection(servers, DatabaseKind.Postgres);
        await using NoteContext database = NoteContext.Open(DatabaseKind.Postgres, connection);

        await RecoverAsync(
            DatabaseKind.Postgres, connection, "does not exist", () => database.Database.EnsureCreatedAsync(Cancelled));
    }

    /// <summary>Starts a replica with a problem, and removes the problem when the replica has reported it.</summary>
    private static async Task RecoverAsync(DatabaseKind kind, string connection, string reason, Func<Task> repair)
    {
        await using Replicas replica = await Replicas.StartAsync(kind, connection, count: 1);
        string[] Reports() => [.. replica.Log.Where(line => line.Contains("The leases cannot", StringComparison.Ordinal))];
        await replica.UntilAsync("the problem is in the log", () => Task.FromResult(Reports().Length > 0));
        HealthReportEntry health = await replica.CheckHealthAsync(0).WaitAsync(PatienceOfProbe, Cancelled);
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        Assert.StartsWith("This node cannot reach the leases", health.Description, StringComparison.Ordinal);

        await repair();

        await replica.LeaderAsync();
        Assert.Contains(reason, Assert.Single(Reports()));
        Assert.Equal(HealthStatus.Healthy, (await replica.CheckHealthAsync(0)).Status);
    }

    private static async Task RunAsync(NoteContext database, string statement) =>
        await database.Database.ExecuteSqlRawAsync(statement, Cancelled);
}
