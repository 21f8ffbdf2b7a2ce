using Catga.Cluster.Database.Tests.Notes;
using Catga.Cluster.DependencyInjection;
using Catga.EntityFrameworkCore;
using Catga.Testing;
using Catga.TestKit.Databases;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Database.Tests.Registration;

public sealed class TestClusterEngineReplacementTests(DatabaseServersFixture servers)
{
    [Fact]
    public async Task TestCluster_replaces_the_database_engine()
    {
        string connection = await NoteContext.CreateAsync(servers, DatabaseKind.Sqlite);
        await using TestCluster cluster = await TestCluster.StartAsync(services =>
        {
            services.AddDbContextPool<NoteContext>(
                options => NoteContext.Connect(options, DatabaseKind.Sqlite, connection));
            services.AddCatga();
            services.AddCatgaEntityFramework<NoteContext>();
            services.AddDatabaseEngine();
            services.AddCatgaCluster();
        });

        CatgaResult<Unit> written = await cluster.Followers[0].SendAsync(new WriteNote("milk"));

        Assert.Null(written.Error);
        await using NoteContext database = NoteContext.Open(DatabaseKind.Sqlite, connection);
        Assert.Equal("milk", (await database.Notes.SingleAsync(TestContext.Current.CancellationToken)).Text);
    }
}
