using Catga.Jobs.Tests.Commands.Applications;
using Catga.TestKit.Waiting;

namespace Catga.Jobs.Tests.Commands.Work;

/// <summary>Processes that share a database, and have no cluster.</summary>
public sealed class SharedDatabaseReplicaTests : IDisposable
{
    private readonly BankDatabase _database = new();
    private readonly Script _first = new();
    private readonly Script _second = new();

    public void Dispose() => _database.Dispose();

    [Fact]
    public async Task Replicas_run_each_delayed_command_once_and_one_continues_when_the_other_stops()
    {
        await using StandaloneBankReplica first = await StandaloneBankReplica.StartAsync(_database, _first);
        await PayAsync(first, amount: 1);
        await Poll.UntilAsync("the first payment", () => _database.ReadAmounts().Length == 1);
        await using StandaloneBankReplica second = await StandaloneBankReplica.StartAsync(_database, _second);

        for (int amount = 2; amount <= 5; amount++)
            await PayAsync(second, amount);

        // If only the first replica's clock moved, it would take the second one for frozen.
        await Poll.UntilAsync("the other payments", () => _database.ReadAmounts().Length == 5);
        await first.DisposeAsync();
        await PayAsync(second, amount: 6);
        await second.AdvanceUntilAsync(() => _database.ReadAmounts().Length == 6, "the last payment");

        Assert.Equal(6, _first.Runs + _second.Runs);
        Assert.Equal([1, 2, 3, 4, 5, 6], _database.ReadAmounts().Order());
    }

    [Fact]
    public async Task A_replica_takes_over_the_jobs_of_an_unresponsive_replica()
    {
        await using StandaloneBankReplica frozen = await StandaloneBankReplica.StartAsync(_database, _first);
        await PayAsync(frozen, amount: 1);
        await Poll.UntilAsync("the first payment", () => Count("CatgaWork WHERE EndedAt IS NOT NULL") == 1);
        await using StandaloneBankReplica next = await StandaloneBankReplica.StartAsync(_database, _second);

        // The frozen replica's clock never reaches this time.
        await PayAsync(next, amount: 2, next.Clock.GetUtcNow().AddMinutes(1));
        await next.AdvanceUntilAsync(() => _database.ReadAmounts().Length == 2, "the second payment");

        Assert.Equal((1, 1), (_first.Runs, _second.Runs));
    }

    [Fact]
    public async Task Expired_replies_are_removed_in_batches_soon_after_startup()
    {
        _database.Execute(
            """
            WITH RECURSIVE numbers(n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM numbers WHERE n < 1200)
            INSERT INTO CatgaReplies (Id, MessageName, MessageId, Response, ExpiresAt)
            SELECT printf('00000000-0000-0000-0000-%012d', n), 'bank.pay', '00000000-0000-0000-0000-000000000000',
                'null', iif(n = 0, '2100-01-01 00:00:00', '1999-01-01 00:00:00') FROM numbers;
            CREATE TRIGGER KeepLast BEFORE DELETE ON CatgaReplies WHEN (SELECT COUNT(*) FROM CatgaReplies) < 100
            BEGIN SELECT RAISE(ABORT, 'The disk is full.'); END;
            """);
        await using StandaloneBankReplica replica = await StandaloneBankReplica.StartAsync(_database, _first);

        // The last batch fails. If a single statement deleted all rows, the failure would keep all of them.
        replica.Clock.Advance(TimeSpan.FromSeconds(30));
        await Poll.UntilAsync(
            "the failure of the last part",
            () => replica.Log.Lines.Any(line => line.Contains("expired responses", StringComparison.Ordinal)));
        int afterFailure = Count("CatgaReplies");
        _database.Execute("DROP TRIGGER KeepLast");
        await replica.AdvanceUntilAsync(() => Count("CatgaReplies") == 1, "the next attempt");

        Assert.Equal(201, afterFailure);
    }

    private static async Task PayAsync(StandaloneBankReplica replica, int amount, DateTimeOffset? time = null)
    {
        CatgaResult<Guid> sent = await replica.Services.GetRequiredService<IJobScheduler>()
            .SendAtAsync(new Pay(Guid.NewGuid(), amount), time ?? DateTimeOffset.UnixEpoch);
        Assert.True(sent.IsSuccess);
    }

    private int Count(string rows)
    {
        using BankContext context = _database.Open();
        string query = $"SELECT COUNT(*) AS Value FROM {rows}";
        return context.Database.SqlQueryRaw<int>(query).Single();
    }
}
