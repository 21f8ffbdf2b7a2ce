using System.Data;
using Catga.Cluster.Database.Tests.Notes;
using Catga.EntityFrameworkCore;
using Catga.Outbox;
using Catga.TestKit.Databases;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Database.Tests.Faults;

/// <summary>
/// A database that identifies itself as SQL Server, and responds like one with NOCOUNT on for all sessions. SQLite runs
/// the statements.
/// </summary>
public sealed class SqlServerNoCountSettingTests(DatabaseServersFixture servers)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task A_node_leads_and_claims_messages_although_each_session_begins_with_NOCOUNT()
    {
        string file = await NoteContext.CreateAsync(servers, DatabaseKind.Sqlite);
        await using SingleNodeTestHost node = new(services => services
            .AddDbContext<ServerContext>(options => options.UseSqlite(new Session(file), contextOwnsConnection: true))
            .AddCatgaEntityFramework<ServerContext>()
            .AddDatabaseEngine());
        await node.StartAsync();

        await node.LeadsAsync();

        IOutboxStore outbox = node.Application.Services.GetRequiredService<IOutboxStore>();
        using CancellationTokenSource patience = new(Patience);
        Assert.True((await outbox.ClaimAsync(new(2), max: 1, patience.Token)).IsSuccess);
        Assert.True((await outbox.ClaimAsync(new(3), max: 1, patience.Token)).IsSuccess);
        Assert.Equal(CatgaErrorCodes.Fenced, (await outbox.ClaimAsync(new(1), max: 1, patience.Token)).Error?.Code);
    }

    private sealed class ServerContext(DbContextOptions<ServerContext> options) : DbContext(options)
    {
        public override DatabaseFacade Database => field ??= new ServerFacade(this);

        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.UseCatga();
    }

    private sealed class ServerFacade(DbContext context) : DatabaseFacade(context)
    {
        public override string ProviderName => "Microsoft.EntityFrameworkCore.SqlServer";
    }

    private sealed class Session(string file) : SqliteConnection(file)
    {
        public bool HidesCounts { get; set; }

        public override void Open()
        {
            HidesCounts = true;
            base.Open();
            CreateCollation("Latin1_General_BIN2", string.CompareOrdinal);
        }

        public override SqliteCommand CreateCommand() => new Statement(this) { Connection = this, Transaction = Transaction };
    }

    private sealed class Statement(Session session) : SqliteCommand
    {
        public override int ExecuteNonQuery()
        {
            int count = base.ExecuteNonQuery();
            return session.HidesCounts ? -1 : count;
        }

        public override SqliteDataReader ExecuteReader(CommandBehavior behavior)
        {
            if (CommandText == "SELECT @@OPTIONS & 512; SET NOCOUNT OFF")
                (CommandText, session.HidesCounts) = (session.HidesCounts ? "SELECT 512" : "SELECT 0", false);
            if (CommandText.StartsWith("IF @@TRANCOUNT", StringComparison.Ordinal))
                CommandText = "SELECT 0";
            CommandText = CommandText.Replace("SET NOCOUNT OFF; SET XACT_ABORT OFF; ", "", StringComparison.Ordinal);
            return base.ExecuteReader(behavior);
        }
    }
}
