using Catga.Cluster.Database.Tests.Notes;
using Catga.EntityFrameworkCore.Tables;
using Catga.TestKit.Databases;
using Microsoft.EntityFrameworkCore;

namespace Catga.Cluster.Database.Tests.Faults;

public sealed class IdleReplicaLoggingTests(DatabaseServersFixture servers)
{
    private const int Renewals = 10;

    [Fact]
    public async Task Idle_replicas_write_nothing_to_the_log()
    {
        string connection = await NoteContext.CreateAsync(servers, DatabaseKind.Sqlite);
        await using InProcessReplicaCluster replicas = await InProcessReplicaCluster.StartAsync(DatabaseKind.Sqlite, connection);
        await replicas.LeaderAsync();
        replicas.Log.Clear();
        long version = await ReadVersionAsync(connection);

        await replicas.UntilAsync(
            "the lease is renewed", async () => await ReadVersionAsync(connection) >= version + Renewals);

        Assert.Empty(replicas.Log);
    }

    private static async Task<long> ReadVersionAsync(string connection)
    {
        await using NoteContext database = NoteContext.Open(DatabaseKind.Sqlite, connection);
        return await database.Set<LeaseRow>().Where(lease => lease.Name == "leader")
            .Select(lease => lease.Version).SingleAsync(TestContext.Current.CancellationToken);
    }
}
