using System.Collections.Concurrent;
using Catga.Jobs.Tests.Harness;
using Catga.TestKit.Databases;
using WorkNode;

namespace Catga.Jobs.Tests.Queues;

/// <summary>Named timers, on every store.</summary>
public abstract class TimerContract(TestServers servers, StoreKind store)
{
    private static CancellationToken Cancelled => Site.Cancelled;

    [Fact]
    public async Task Timers_are_set_moved_and_canceled_with_the_transaction()
    {
        await using Site site = await new Site(servers, store, defaults: 2).StartAsync();
        DateTimeOffset now = NowOf(site);
        foreach (string name in (string[])["moved", "canceled", "kept"])
            (await site.Jobs.SetTimerAsync("order/7", name, new Book(name), now.AddSeconds(20), Cancelled)).GetValueOrThrow();
        (await site.Jobs.SetTimerAsync("order/8", "canceled", new Book("other"), now.AddSeconds(20), Cancelled)).GetValueOrThrow();
        site.Act = async call =>
        {
            IJobScheduler jobs = call.Services.GetRequiredService<IJobScheduler>();
            if (call.Text == "undone")
            {
                (await jobs.CancelTimerAsync("order/7", "kept")).GetValueOrThrow();
                (await jobs.SetTimerAsync("order/7", "new", new Book("never"), now)).GetValueOrThrow();
                call.Error = CatgaError.Invalid("No.");
            }
            else if (call.Text == "change")
            {
                (await jobs.SetTimerAsync("order/7", "moved", new Book("never"), now)).GetValueOrThrow();
                (await jobs.SetTimerAsync("order/7", "moved", new Ship("7", 1), now.AddSeconds(40))).GetValueOrThrow();
                (await jobs.CancelTimerAsync("order/7", "canceled")).GetValueOrThrow();
                (await jobs.CancelTimerAsync("order/7", "unknown")).GetValueOrThrow();
            }
        };

        Assert.False((await ManyCommandsContract.SendAsync(site, new Book("undone"))).IsSuccess);
        Assert.True((await ManyCommandsContract.SendAsync(site, new Book("change"))).IsSuccess);

        await site.AdvanceUntilAsync("the moved timer", async () => (await site.ReadEffectsAsync()).Contains("ship 7 1"), steps: 4);
        Assert.Empty(await site.RunUntilIdleAsync());
        Assert.Equal(["change", "kept", "other", "ship 7 1"], (await site.ReadEffectsAsync()).Order(StringComparer.Ordinal));
        Assert.True(NowOf(site) >= now.AddSeconds(40));
    }

    [Fact]
    public async Task A_handler_can_set_its_own_timer_again_and_each_time_has_its_own_id()
    {
        await using Site site = await new Site(servers, store, defaults: 2).StartAsync(replicas: 1);
        ConcurrentDictionary<Guid, bool> ids = new();
        site.Act = async call =>
        {
            IJobScheduler jobs = call.Services.GetRequiredService<IJobScheduler>();
            ids[call.Services.GetRequiredService<CurrentRun>().Id!.Value] = true;
            (await jobs.CancelTimerAsync("order/7", "reminder")).GetValueOrThrow();
            if (call.Text.Length < 4)
                (await jobs.SetTimerAsync("order/7", "reminder", new Book(call.Text + "!"), NowOf(site))).GetValueOrThrow();
        };

        (await site.Jobs.SetTimerAsync("order/7", "reminder", new Book("!"), NowOf(site), Cancelled)).GetValueOrThrow();

        Assert.Empty(await site.RunUntilIdleAsync());
        Assert.Equal(["!", "!!", "!!!", "!!!!"], await site.ReadEffectsAsync());
        Assert.Equal(4, ids.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_timer_that_is_changed_while_its_handler_runs_has_no_effect(bool isMoved)
    {
        await using Site site = await new Site(servers, store, defaults: 2).StartAsync(replicas: 1);
        site.Act = call => call.Text == "old" ? site.Gate.Task : Task.CompletedTask;
        (await site.Jobs.SetTimerAsync("order/7", "payment", new Book("old"), NowOf(site), Cancelled)).GetValueOrThrow();
        await site.WaitForCallsAsync(1);

        (isMoved
            ? await site.Jobs.SetTimerAsync("order/7", "payment", new Book("new"), NowOf(site), Cancelled)
            : await site.Jobs.CancelTimerAsync("order/7", "payment", Cancelled)).GetValueOrThrow();
        site.Gate.SetResult();

        Running.ActiveRuns process = site.Replicas[0].GetRequiredService<Running.ActiveRuns>();
        await site.UntilAsync("the end of the attempt", () => Task.FromResult(process.All.Count == 0));
        Assert.Empty(await site.RunUntilIdleAsync());
        Assert.Equal(isMoved ? ["new"] : [], await site.ReadEffectsAsync());
    }

    private static DateTimeOffset NowOf(Site site) => site.Replicas[0].GetRequiredService<TimeProvider>().GetUtcNow();
}

[Trait("Suite", "Full")]
public sealed class TimersOnPostgres(TestServers servers) : TimerContract(servers, StoreKind.Postgres);

[Trait("Suite", "Full")]
public sealed class TimersOnMariaDb(TestServers servers) : TimerContract(servers, StoreKind.MariaDb);

public sealed class TimersOnTheReplicatedStore(TestServers servers) : TimerContract(servers, StoreKind.Replicated);
