using System.Data;
using Catga.Cluster.Leases;
using Catga.Cluster.Database.Tests.Faults;
using Catga.Cluster.Database.Tests.Notes;
using Catga.EntityFrameworkCore.Tables;
using Catga.TestKit.Databases;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Database.Tests.Leases;

/// <summary>The leases open their connection without Entity Framework, and so without its interceptors.</summary>
public sealed class SqlServerLeaseSessionTests(DatabaseServersFixture servers)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_session_that_was_serializable_reads_the_leases_without_waiting_for_a_writer()
    {
        string connection = await NoteContext.CreateAsync(servers, DatabaseKind.SqlServer);
        await using ServiceProvider services = StaleLeaderTests.Build(DatabaseKind.SqlServer, connection);
        await using NoteContext writer = NoteContext.Open(DatabaseKind.SqlServer, connection);
        await writer.Database.OpenConnectionAsync(TestToken);
        await using (NoteContext earlier = NoteContext.Open(DatabaseKind.SqlServer, connection))
        {
            await earlier.Database.BeginTransactionAsync(IsolationLevel.Serializable, TestToken);
            await earlier.Database.CommitTransactionAsync(TestToken);
        }

        await writer.Database.BeginTransactionAsync(TestToken);
        await new TableStatements(writer, typeof(LeaseRow))
            .Insert(("Name", "leader"), ("Version", 1L), ("Epoch", 1L), ("Holder", "other"), ("Milliseconds", 1L))
            .RunAsync(TestToken);

        Assert.Empty(await services.GetRequiredService<ILeaseStore>().ReadAsync(TestToken));
        if (SqlServerDatabases.Server is null)
            Assert.EndsWith("READ COMMITTED", SqlServerStandIn.StatementsOf(connection).ToArray()[^2], StringComparison.Ordinal);
    }
}
