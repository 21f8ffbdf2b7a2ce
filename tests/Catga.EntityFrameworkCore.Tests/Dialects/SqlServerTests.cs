using System.Data.Common;
using System.Data.SqlTypes;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Tests.Databases;
using Catga.Inbox;
using Catga.Jobs;
using Catga.Messaging;
using Catga.Outbox;
using Catga.TestKit.Clocks;
using Catga.TestKit.Databases;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Tests.Dialects;

/// <summary>What only SQL Server needs. Without <c>CATGA_SQLSERVER</c>, these tests run on the stand-in.</summary>
public sealed class SqlServerTests(DatabaseServersFixture servers)
{
    private const string Queue = "default";

    private static readonly DateTimeOffset Noon = new(2026, 6, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly string _database = DatabaseTestApplication.NewConnection(servers, DatabaseKind.SqlServer);

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public void The_SQL_Server_stand_in_rejects_the_syntax_of_another_database() =>
        Assert.Throws<FormatException>(() => TSqlToSqliteTranslator.Translate("SELECT a FROM b ORDER BY a LIMIT 1"));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Startup_warns_if_the_database_has_snapshot_reads_turned_off(bool hasSnapshots)
    {
        using RecordingLoggerProvider log = [];
        using IHost host = await CreateAsync(hasSnapshots, log);

        await host.StartAsync(TestToken);
        await host.StopAsync(TestToken);

        Assert.Equal(hasSnapshots ? 0 : 1, log.Count(line => line.Contains("has READ_COMMITTED_SNAPSHOT off")));
    }

    [Theory]
    [InlineData("Database=shop;MultipleActiveResultSets=true", true)]
    [InlineData("multiple active result sets=Yes", true)]
    [InlineData("MultipleActiveResultSets=False", false)]
    [InlineData("Database=shop", false)]
    public void MARS_is_detected_in_every_connection_string_spelling(string connection, bool isOn) =>
        Assert.Equal(isOn, SqlServerDialect.HasMars(connection));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_open_enqueue_blocks_neither_the_workers_nor_the_heartbeat(bool hasSnapshots)
    {
        using IHost host = await CreateAsync(hasSnapshots);
        IRunStore store = StoreOf(host);
        await store.TryAddAsync(CreateRun(), TestToken);
        await using AsyncServiceScope scope = host.Services.GetRequiredService<ApplicationDatabase>().Open(out DbContext open);
        await open.Database.BeginTransactionAsync(TestToken);
        await open.TryInsertQuietlyAsync(WorkRow.Create(CreateRun()), TestToken);

        Assert.Single(await store.Queues.PeekAsync(Queue, [], TestToken));
        AssertHint("READPAST, READCOMMITTEDLOCK");
        Assert.Single(await store.Queues.FindAsync(new(Queue, RunStage.Ready, 10), TestToken));
        AssertHint("READPAST, READCOMMITTEDLOCK");
        Assert.Empty(await store.Queues.ReadClaimsAsync(TestToken));
        AssertHint("(FORCESEEK)");
    }

    [Fact]
    public async Task The_relay_and_the_inbox_make_no_dirty_reads_on_a_pooled_session()
    {
        using IHost host = await CreateAsync(clock: new FakeTimeProvider());
        IOutboxStore outbox = host.Services.GetRequiredService<IOutboxStore>();
        MessageEnvelope mail = new() { Id = Guid.NewGuid(), Name = "mail", ContentType = "text/plain", Payload = "Hi"u8.ToArray() };
        await outbox.AppendAsync([new(mail, TimeSpan.Zero)], TestToken);
        await outbox.ClaimAsync(new(1), 10, TestToken);

        // Only the first claim has a transaction.
        Assert.Single((await outbox.ClaimAsync(new(1), 10, TestToken)).Value);
        AssertHint("(READCOMMITTED)");
        Assert.True((await host.Services.GetRequiredService<IInboxStore>().BeginAsync<Unit>(new("mail", mail.Id), TestToken)).IsFirst);
        AssertHint("(READCOMMITTED)");
    }

    [Fact]
    public async Task The_relay_changes_rows_with_index_seeks_in_batches_that_avoid_table_locks()
    {
        using IHost host = await CreateAsync(clock: new FakeTimeProvider());
        IOutboxStore outbox = host.Services.GetRequiredService<IOutboxStore>();
        MessageEnvelope[] mails =
            [.. Enumerable.Range(0, 501).Select(_ => new MessageEnvelope { Id = Guid.NewGuid(), Name = "mail", Payload = "1"u8.ToArray() })];
        await outbox.AppendAsync([.. mails.Select(mail => new EnqueuedMessage(mail, TimeSpan.Zero))], TestToken);

        await outbox.ClaimAsync(new(1), mails.Length, TestToken);
        await outbox.CompleteAsync(new(1), [.. mails.Select(mail => mail.Id)], TestToken);

        Assert.Empty((await outbox.ClaimAsync(new(1), 10, TestToken)).Value);
        if (SqlServerDatabases.Server is not null)
            return;
        string[] changes = [.. SqlServerStandIn.StatementsOf(_database).Where(text => text.Contains("catgaByPrimaryKey"))];
        Assert.Equal((2, 2), (changes.Count(text => text.Contains("UPDATE")), changes.Count(text => text.Contains("DELETE"))));
        Assert.All(changes, text => Assert.Contains("FROM [CatgaOutbox] AS [c] WITH (FORCESEEK)", text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_searches_for_runs_and_jobs_make_no_dirty_reads_on_a_pooled_session()
    {
        using IHost host = await CreateAsync();
        IRunStore store = StoreOf(host);
        JobRun run = CreateRun();
        await store.TryAddAsync(run, TestToken);

        Assert.Equal(run.Id, Assert.Single(await store.FindRunsAsync([run.Id], TestToken)).Id);
        AssertHint("(READCOMMITTED)");

        Assert.Empty(await store.FindNextJobsAsync(10, TestToken));
        AssertHint("(READCOMMITTED)");
    }

    [Fact]
    public async Task Completing_a_run_and_checking_a_fence_still_work_after_a_handler_sets_NOCOUNT()
    {
        using IHost host = await CreateAsync();
        JobRun run = CreateRun() with { State = JobRunState.Running, Worker = "worker" };
        await StoreOf(host).TryAddAsync(run, TestToken);
        await using AsyncServiceScope scope = host.Services.CreateAsyncScope();

        await scope.ServiceProvider.GetRequiredService<ITransactionRunner>().RunAsync<DbContext, Unit>(
            typeof(QueueContext),
            async (context, token) =>
            {
                await context.Database.ExecuteSqlRawAsync("SET NOCOUNT ON", token);
                Assert.True(await StoreOf(host).Queues.TryEndAsync(run with { Version = 1, State = JobRunState.Succeeded }));
                Assert.Null(await FenceTable.EnterAsync(context, "books", new(2), token));
                Assert.Equal(new FencingToken(2), await FenceTable.EnterAsync(context, "books", new(1), token));
                return Unit.Value;
            },
            scope.ServiceProvider.GetRequiredService<QueueContext>(),
            TestToken);

        Assert.Empty(await StoreOf(host).Queues.ReadClaimsAsync(TestToken));
    }

    [Fact]
    public async Task Old_runs_and_expired_replies_are_removed()
    {
        using IHost host = await CreateAsync();
        RunQuery history = new(Queue, RunStage.History, 10);
        await StoreOf(host).TryAddAsync(CreateRun() with { State = JobRunState.Succeeded }, TestToken);
        await using AsyncServiceScope scope = host.Services.GetRequiredService<ApplicationDatabase>().Open(out DbContext context);
        ReplyRow expired = new() { Id = Guid.NewGuid(), MessageName = "mail", MessageId = Guid.NewGuid(), ExpiresAt = DateTime.UnixEpoch };
        await context.InsertAsync([expired], TestToken);

        await StoreOf(host).Queues.RemoveAsync(history, kept: 0, TestToken);
        await host.Services.GetRequiredService<ReplyStatements>().RemoveSomeExpiredAsync(context, TestToken);

        Assert.Empty(await StoreOf(host).Queues.FindAsync(history, TestToken));
        Assert.False(await context.Set<ReplyRow>().AnyAsync(TestToken));
    }

    [Fact]
    public async Task Run_ids_sort_chronologically_on_SQL_Server()
    {
        using IHost host = await CreateAsync();

        SqlGuid[] ids = [.. Enumerable.Range(0, 1000).Select(step => StoreOf(host).Queues.CreateId(Noon.AddMilliseconds(step * step)))];

        Assert.Equal(ids, ids.Order());
    }

    [Theory]
    [InlineData("1205", true)]
    [InlineData("3960", true)]
    [InlineData("2627", false)]
    public void A_deadlock_and_a_conflict_of_snapshots_end_the_transaction(string number, bool ends)
    {
        ServerException error = new() { Data = { ["HelpLink.EvtID"] = number } };

        Assert.Equal(ends, new SqlServerDialect().EndsTransactionSilently(new DbUpdateException("Not saved.", error)));
    }

    private static IRunStore StoreOf(IHost host) => host.Services.GetRequiredService<IRunStore>();

    private static JobRun CreateRun() =>
        new() { Id = Guid.NewGuid(), Job = "", Message = "mail", Content = "{}", Queue = Queue, DueAt = Noon, StartAt = Noon };

    // The stand-in has no locks, so it can only show what the last statement has asked for.
    private void AssertHint(string hint)
    {
        if (SqlServerDatabases.Server is null)
            Assert.Contains(hint, SqlServerStandIn.StatementsOf(_database).Last());
    }

    private async Task<IHost> CreateAsync(bool hasSnapshots = true, RecordingLoggerProvider? log = null, TimeProvider? clock = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        if (log is not null)
            builder.Logging.AddProvider(log);
        builder.Services.AddSingleton(clock ?? TimeProvider.System).AddCatga();
        builder.Services.AddDbContext<QueueContext>(options => options.UseSqlServerOrStandIn(_database));
        builder.Services.AddCatgaEntityFramework<QueueContext>();
        IHost host = builder.Build();
        await using AsyncServiceScope scope = host.Services.GetRequiredService<ApplicationDatabase>().Open(out DbContext context);

        // Entity Framework turns snapshot reads on in a database that it creates.
        await context.Database.EnsureCreatedAsync(TestToken);
        if (!hasSnapshots)
            await context.ExecuteQuietlyAsync("ALTER DATABASE CURRENT SET READ_COMMITTED_SNAPSHOT OFF WITH ROLLBACK IMMEDIATE", TestToken);
        return host;
    }

    private sealed class ServerException : DbException;

    private sealed class QueueContext(DbContextOptions<QueueContext> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
    }
}
