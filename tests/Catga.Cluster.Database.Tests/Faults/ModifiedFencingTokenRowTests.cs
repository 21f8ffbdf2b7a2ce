using Catga.Cluster.Database.Tests.Notes;
using Catga.TestKit.Databases;
using Microsoft.EntityFrameworkCore;

namespace Catga.Cluster.Database.Tests.Faults;

/// <summary>The row with the leader's fencing token is deleted or changed while the replicas run.</summary>
public sealed class ModifiedFencingTokenRowTests(DatabaseServersFixture servers)
{
    private const string Delete = """DELETE FROM "CatgaFences" """;
    private const string Change = """UPDATE "CatgaFences" SET "Token" = "Token" + 1 WHERE "Resource" = 'leader'""";

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(DatabaseKind.Postgres, Delete)]
    [InlineData(DatabaseKind.Postgres, Change)]
    [InlineData(DatabaseKind.MariaDb, Delete)]
    [InlineData(DatabaseKind.Sqlite, Delete)]
    [InlineData(DatabaseKind.SqlServer, Delete)]
    public async Task The_leader_logs_the_change_and_runs_the_command_once_in_a_new_term(DatabaseKind kind, string statement)
    {
        string connection = await NoteContext.CreateAsync(servers, kind);
        await using NoteContext database = NoteContext.Open(kind, connection);
        await using InProcessReplicaCluster replicas = await InProcessReplicaCluster.StartAsync(kind, connection);
        long term = (await replicas.LeaderAsync()).Status.Term;
        int leader = InProcessReplicaCluster.CoordinatorOf(replicas.Nodes[0]).IsLeader ? 0 : 1;
        await database.Database.ExecuteSqlRawAsync(
            kind == DatabaseKind.MariaDb ? statement.Replace('"', '`') : statement, TestToken);

        Task<CatgaResult<Unit>> writing = replicas.WriteAsync(leader, "after the change", TestToken);
        await replicas.UntilAsync("the command has its answer", () => Task.FromResult(writing.IsCompleted));

        Assert.Null((await writing).Error);
        Assert.True((await database.Notes.SingleAsync(TestToken)).Term > term);
        Assert.Single(replicas.Log, line => line.Contains("'leader' row in CatgaFences", StringComparison.Ordinal));
    }
}
