using System.Data;
using System.Data.Common;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Tests.Databases;
using Catga.EntityFrameworkCore.Transactions;
using Catga.TestKit.Databases;
using Microsoft.Data.SqlClient;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using OutboxShop;
using TransactionScope = System.Transactions.TransactionScope;

namespace Catga.EntityFrameworkCore.Tests.Dialects;

/// <summary>The connections to SQL Server. The stand-in has no pool or locks, and shows only the statements.</summary>
public sealed class SqlServerSessionTests(DatabaseServersFixture servers)
{
    private const string ErrorNumber = "HelpLink.EvtID";
    private const string FindLevel = "SELECT transaction_isolation_level FROM sys.dm_exec_sessions WHERE session_id = @@SPID";
    private const short ReadCommitted = 2;
    private const short Serializable = 4;

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    private static bool IsStandIn => SqlServerDatabases.Server is null;

    // This fails if InvariantGlobalization is turned on, because the driver then refuses to open any connection.
    [Fact]
    public async Task The_driver_reaches_the_network_and_reports_error_numbers_where_Catga_reads_them()
    {
        using TcpListener server = new(IPAddress.Loopback, 0);
        server.Start();
        await using SqlConnection connection = new(FormattableString.Invariant(
            $"Server=tcp:127.0.0.1,{((IPEndPoint)server.LocalEndpoint).Port};User Id=test;Pooling=false;ConnectRetryCount=0"));
        Task<Socket> accepting = server.AcceptSocketAsync(TestToken).AsTask();

        Task opening = connection.OpenAsync(TestToken);
        await await Task.WhenAny(opening, accepting);
        (await accepting).Dispose();

        SqlException error = await Assert.ThrowsAsync<SqlException>(() => opening);
        Assert.Equal(error.Number.ToString(CultureInfo.InvariantCulture), error.Data[ErrorNumber]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_Catga_operations_reset_the_isolation_level_of_a_pooled_session(bool isAsynchronous)
    {
        await using var database = DatabaseTestApplication.Create(servers, DatabaseKind.SqlServer, retries: false);
        await database.ReadAsync(async shop =>
        {
            await shop.Database.BeginTransactionAsync(IsolationLevel.Serializable, TestToken);
            await shop.Database.CommitTransactionAsync(TestToken);
            return true;
        });

        bool isResetForApplication = await database.ReadAsync(IsResetAsync);
        await using AsyncServiceScope scope = database.Get<ApplicationDatabase>().Open(out DbContext own);

        Assert.Equal((false, true), (isResetForApplication, await IsResetAsync(own)));

        async Task<bool> IsResetAsync(DbContext context)
        {
            if (isAsynchronous)
                await context.Database.OpenConnectionAsync(TestToken);
            else
                await Task.Run(context.Database.OpenConnection, TestToken);
            return IsStandIn
                ? CountResets(database) > 0
                : await context.ExecuteInSessionAsync(FindLevel, TestToken) is ReadCommitted;
        }
    }

    [Fact]
    public async Task A_pooled_context_is_no_longer_treated_as_internal_after_Catga_returns_it()
    {
        await using var database = DatabaseTestApplication.Create(servers, DatabaseKind.SqlServer);
        DbContext own = await database.Get<ApplicationDatabase>().RunAsync((context, _) => Task.FromResult(context), TestToken);

        (DbContext next, bool isOwn) =
            await database.ReadAsync(shop => Task.FromResult(((DbContext)shop, database.Get<DatabaseScopes>().Contains(shop))));

        Assert.Same(own, next);
        Assert.False(isOwn);
    }

    [Fact]
    public async Task Catga_operations_in_a_transaction_scope_keep_its_isolation_level()
    {
        await using var database = DatabaseTestApplication.Create(servers, DatabaseKind.SqlServer, retries: false);
        using TransactionScope? ambient = IsStandIn ? null : new(System.Transactions.TransactionScopeAsyncFlowOption.Enabled);
        await using AsyncServiceScope scope = database.Get<ApplicationDatabase>().Open(out DbContext own);

        await own.Database.OpenConnectionAsync(TestToken);

        if (IsStandIn)
            Assert.StartsWith("IF @@TRANCOUNT = 0 SET", SqlServerStandIn.StatementsOf(database.Connection).Last(), StringComparison.Ordinal);
        else
            Assert.Equal(Serializable, await own.ExecuteInSessionAsync(FindLevel, TestToken));
    }

    // After an error has ended the transaction of a TransactionScope, the session has none.
    [Fact]
    public async Task A_command_fails_if_the_session_has_lost_the_transaction_of_its_caller()
    {
        await using var database = DatabaseTestApplication.Create(servers, DatabaseKind.SqlServer, retries: false);
        await using AsyncServiceScope scope = database.Get<ApplicationDatabase>().Open(out DbContext own);
        await own.Database.OpenConnectionAsync(TestToken);

        Exception failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => new EnlistedBoundary(own, outer: null).RequireOpenAsync(typeof(SqlServerSessionTests)));

        Assert.Contains("has ended before its handler returned", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_commit_holds_its_fence_with_a_shared_lock()
    {
        await using var database = DatabaseTestApplication.Create(servers, DatabaseKind.SqlServer, retries: false);
        await database.ReadAsync(shop => FenceTable.EnterAsync(shop, "leader", new(1), TestToken));
        await using AsyncServiceScope scope = database.Get<ApplicationDatabase>().Open(out DbContext leader);
        await leader.Database.BeginTransactionAsync(TestToken);

        Assert.True(await FenceTable.HoldsAsync(leader, "leader", new(1), idleLimit: "", TestToken));

        if (IsStandIn)
        {
            Assert.Matches(@"^SELECT .* WITH \(REPEATABLEREAD, ROWLOCK\) WHERE", SqlServerStandIn.StatementsOf(database.Connection).Last());
            return;
        }

        SqlException takeover = await Assert.ThrowsAsync<SqlException>(() => database.ReadAsync(
            shop => shop.ExecuteQuietlyAsync("SET LOCK_TIMEOUT 0; UPDATE [CatgaFences] SET [Token] = 2", TestToken)));
        Assert.Equal(1222, takeover.Number);
    }

    [Fact]
    public async Task A_write_that_finds_the_database_read_only_clears_the_pool()
    {
        await using var database = DatabaseTestApplication.Create(servers, DatabaseKind.SqlServer, retries: false);
        if (!IsStandIn)
            await database.ReadAsync(shop => shop.ExecuteQuietlyAsync("ALTER DATABASE CURRENT SET READ_ONLY WITH ROLLBACK IMMEDIATE", TestToken));
        object? before = await IdentifyPoolAsync();

        await Assert.ThrowsAnyAsync<DbException>(() => database.Get<ApplicationDatabase>().RunAsync(
            (own, token) => IsStandIn ? throw CreateError("3906") : own.ExecuteQuietlyAsync("DELETE FROM [CatgaFences]", token),
            TestToken));

        Assert.NotEqual(before, await IdentifyPoolAsync());

        Task<object?> IdentifyPoolAsync() => database.ReadAsync(async shop =>
        {
            if (IsStandIn)
                return SqlServerStandIn.StatementsOf(database.Connection).Contains(SqlServerStandIn.ClearedPool, StringComparer.Ordinal);
            await shop.Database.OpenConnectionAsync(TestToken);
            return await shop.ExecuteInSessionAsync("SELECT connection_id FROM sys.dm_exec_connections WHERE session_id = @@SPID", TestToken);
        });
    }

    // .NET has distributed transactions only on Windows, so this test always uses the stand-in.
    [Fact]
    public async Task The_error_for_a_savepoint_in_a_distributed_transaction_suggests_NotTransactional()
    {
        await using SqlServerStandIn session = new("Data Source=:memory:");
        await using ShopContext shop = new(new DbContextOptionsBuilder<ShopContext>().UseSqlServer(session).Options);
        await session.OpenAsync(TestToken);
        session.Error = CreateError("627");

        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => new EnlistedBoundary(shop, outer: null).BeginAsync(typeof(ICommand), TestToken));

        Assert.Contains("add [NotTransactional]", refusal.Message, StringComparison.Ordinal);
        Assert.Same(session.Error, refusal.InnerException);
    }

    private static int CountResets(DatabaseTestApplication database) => SqlServerStandIn.StatementsOf(database.Connection)
        .Count(text => text.EndsWith("ISOLATION LEVEL READ COMMITTED", StringComparison.Ordinal));

    private static ServerException CreateError(string number) => new() { Data = { [ErrorNumber] = number } };

    private sealed class ServerException : DbException;
}
