using System.Data.Common;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Tests.Databases;
using Catga.TestKit.Databases;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Tests.Dialects;

/// <summary>What each dialect must do on its database.</summary>
public sealed class DialectErrorAndLockingTests(DatabaseServersFixture servers)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [EveryDatabase(AlsoSqlServer = true)]
    public Task Duplicate_key_and_missing_table_errors_are_distinguished_from_other_errors(DatabaseKind kind) => RunAsync(kind, async (own, _) =>
    {
        Assert.Equal(DatabaseError.Duplicate, await ErrorOfAsync(own, () => own.InsertAsync([Row("a")], TestToken)));
        Assert.Equal(DatabaseError.MissingTable, await ErrorOfAsync(own, () => own.ExecuteInSessionAsync("SELECT 1 FROM missing", TestToken)));
        Assert.Equal(
            DatabaseError.Other, await ErrorOfAsync(own, () => own.ExecuteInSessionAsync("SELECT FROM WHERE", TestToken)));
    });

    [Theory]
    [EveryDatabase(AlsoSqlServer = true)]
    public Task A_transaction_goes_on_after_a_skipped_duplicate(DatabaseKind kind) => RunAsync(kind, SkipDuplicateAsync);

    [Theory]
    [EveryDatabase(AlsoSqlServer = true)]
    public Task After_an_error_a_transaction_is_either_still_usable_or_fails_its_check(DatabaseKind kind) => RunAsync(kind, async (own, _) =>
    {
        await own.Database.BeginTransactionAsync(TestToken);
        await ChangeAsync(own, "a");

        await Assert.ThrowsAnyAsync<DbException>(() => own.ExecuteInSessionAsync("SELECT 1 FROM missing", TestToken));

        if (own.Dialect().CheckTransaction is { } check)
            Assert.Equal(
                DatabaseError.TransactionEnded, await ErrorOfAsync(own, () => own.ExecuteInSessionAsync(check, TestToken)));
        else
            Assert.Equal(2, await FenceTable.FindAsync(own, "a", TestToken));
    });

    [Theory]
    [EveryDatabase(AlsoSqlServer = true)]
    public Task A_lock_conflict_between_two_writers_is_classified_as_a_deadlock_or_a_transient_error(DatabaseKind kind) => RunAsync(kind, async (own, other) =>
    {
        await own.Database.BeginTransactionAsync(TestToken);
        await ChangeAsync(own, "a");
        if (own.Dialect().HasOneWriter)
        {
            other.Database.SetCommandTimeout(1);
            Assert.Equal(DatabaseError.Transient, await ErrorOfAsync(other, () => ChangeAsync(other, "b")));
            return;
        }

        await other.Database.BeginTransactionAsync(TestToken);
        await ChangeAsync(other, "b");

        Exception failure = await Assert.ThrowsAnyAsync<Exception>(() => Task.WhenAll(ChangeAsync(own, "b"), ChangeAsync(other, "a")));

        Assert.Equal(DatabaseError.Deadlock, own.Dialect().Classify(failure));
        Assert.Equal(kind != DatabaseKind.Postgres, own.Dialect().EndsTransactionSilently(failure));
    });

    [Theory]
    [EveryDatabase(AlsoSqlServer = true)]
    public Task Texts_are_compared_exactly_and_fences_hold(DatabaseKind kind) => RunAsync(kind, async (own, _) =>
    {
        await using IdleTransactionTimeout limit = new(own);
        await using IDbContextTransaction transaction = await own.Database.BeginTransactionAsync(TestToken);

        Assert.True(await FenceTable.HoldsAsync(own, "a", new(1), await limit.PrepareAsync(TimeSpan.FromMinutes(1), TestToken), TestToken));
        Assert.False(await FenceTable.HoldsAsync(own, "a", new(2), "", TestToken));
        Assert.Null(await FenceTable.FindAsync(own, "A", TestToken));
        Assert.Null(await FenceTable.FindAsync(own, "a ", TestToken));
    });

    [Theory]
    [EveryDatabase(AlsoSqlServer = true)]
    public Task Named_locks_detect_a_live_process_and_let_another_session_terminate_its_transaction(DatabaseKind kind) => RunAsync(kind, async (own, other) =>
    {
        SessionTag mark = new(TimeProvider.System);
        mark.UseFor(TimeSpan.FromHours(1));
        if (own.Dialect() is not INamedLockDialect locks)
        {
            Assert.Contains(kind, (DatabaseKind[])[DatabaseKind.Sqlite, DatabaseKind.SqlServer]);
            return;
        }

        Assert.True(await other.ExecuteInSessionAsync(locks.IsFree(mark.Id), TestToken) is 1 or 1L);
        Assert.True(
            await own.ExecuteInSessionAsync(locks.TryHold(own.Database.GetDbConnection(), mark.Id), TestToken) is 1 or 1L);
        Assert.True(await other.ExecuteInSessionAsync(locks.IsHeldHere(mark.Id), TestToken) is 1 or 1L);

        await own.Database.BeginTransactionAsync(TestToken);
        await mark.TagAsync(own, limits: "", mayWait: true, TestToken);
        await ChangeAsync(own, "a");
        Assert.Equal(0, await SessionTag.EndSessionsAsync(other, mark.Id ^ 1, TestToken));
        Assert.Equal(1, await SessionTag.EndSessionsAsync(other, mark.Id, TestToken));
        Assert.Equal(1, await ChangeAsync(other, "a"));
        await Assert.ThrowsAnyAsync<Exception>(() => ChangeAsync(own, "b"));
    });

    [Fact]
    public async Task An_unknown_provider_skips_a_duplicate_without_knowing_its_error()
    {
        string file = DatabaseTestApplication.NewConnection(servers, DatabaseKind.Sqlite);
        await using UnknownContext own = new(file), other = new(file);
        await own.Database.EnsureCreatedAsync(TestToken);
        await own.InsertAsync([Row("a")], TestToken);

        Assert.Equal(DatabaseError.Unknown, await ErrorOfAsync(own, () => own.InsertAsync([Row("a")], TestToken)));
        await SkipDuplicateAsync(own, other);
    }

    private static async Task SkipDuplicateAsync(DbContext own, DbContext other)
    {
        await own.Database.BeginTransactionAsync(TestToken);

        Assert.False(await own.TryInsertQuietlyAsync(Row("a"), TestToken));
        Assert.True(await own.TryInsertQuietlyAsync(Row("c"), TestToken));
        await own.Database.CommitTransactionAsync(TestToken);

        Assert.Equal(1, await FenceTable.FindAsync(other, "c", TestToken));
    }

    private static FenceRow Row(string name) => new() { Resource = name, Token = 1 };

    private static Task<int> ChangeAsync(DbContext context, string name) => context.Set<FenceRow>()
        .Where(row => row.Resource == name).ExecuteUpdateAsync(row => row.SetProperty(to => to.Token, 2), TestToken);

    private static async Task<DatabaseError> ErrorOfAsync(DbContext context, Func<Task> work) =>
        context.Dialect().Classify(await Assert.ThrowsAnyAsync<Exception>(work));

    /// <summary>Gives a test two sessions of a database with the rows "a" and "b".</summary>
    private async Task RunAsync(DatabaseKind kind, Func<DbContext, DbContext, Task> test)
    {
        await using DatabaseTestApplication database = DatabaseTestApplication.Create(servers, kind, retries: false);
        await using AsyncServiceScope first = database.Get<ApplicationDatabase>().Open(out DbContext own);
        await using AsyncServiceScope second = database.Get<ApplicationDatabase>().Open(out DbContext other);
        await own.Database.OpenConnectionAsync(TestToken);
        await other.Database.OpenConnectionAsync(TestToken);
        await own.InsertAsync([Row("a"), Row("b")], TestToken);
        await test(own, other);
    }

    private sealed class UnknownContext(string file) : DbContext(new DbContextOptionsBuilder().UseSqlite(file).Options)
    {
        public override DatabaseFacade Database => field ??= new UnknownFacade(this);

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
    }

    private sealed class UnknownFacade(DbContext context) : DatabaseFacade(context)
    {
        public override string ProviderName => "Another.Provider";
    }
}
