using System.Collections.Concurrent;
using Catga.Jobs.Tests.Harness;
using Catga.TestKit.Databases;
using WorkNode;

namespace Catga.Jobs.Tests.Queues;

/// <summary>Named timers, on every store.</summary>
public abstract class TimerContractTests(DatabaseServersFixture servers, StoreKind store)
{
    private static CancellationToken TestToken => TwoReplicaTestApplication.TestToken;

    [Fact]
    public async Task Timers_are_set_moved_and_canceled_with_the_transaction()
    {
        await using TwoReplicaTestApplication site = await new TwoReplicaTestApplication(servers, store).StartAsync();
        DateTimeOffset now = NowOf(site);
        foreach (string name in (string[])["moved", "canceled", "kept"])
            (await site.Jobs.SetTimerAsync("order/7", name, new Book(name), now.AddSeconds(20), TestToken)).GetValueOrThrow();
        (await site.Jobs.SetTimerAsync("order/8", "canceled", new Book("other"), now.AddSeconds(20), TestToken)).GetValueOrThrow();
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

        Assert.False((await EnqueueManyContractTests.SendAsync(site, new Book("undone"))).IsSuccess);
        Assert.True((await EnqueueManyContractTests.SendAsync(site, new Book("change"))).IsSuccess);

        await site.AdvanceUntilAsync("the moved timer", async () => (await site.ReadEffectsAsync()).Contains("ship 7 1"), steps: 4);
        Assert.Empty(await site.RunUntilIdleAsync());
        Assert.Equal(["change", "kept", "other", "ship 7 1"], (await site.ReadEffectsAsync()).Order(StringComparer.Ordinal));
        Assert.True(NowOf(site) >= now.AddSeconds(40));
    }

    [Fact]
    public async Task A_handler_can_set_its_own_timer_again_and_each_firing_has_its_own_id()
    {
        await using TwoReplicaTestApplication site = await new TwoReplicaTestApplication(servers, store).StartAsync(replicas: 1);
        ConcurrentDictionary<Guid, bool> ids = new();
        site.Act = async call =>
        {
            IJobScheduler jobs = call.Services.GetRequiredService<IJobScheduler>();
            ids[call.Services.GetRequiredService<CurrentRun>().Id!.Value] = true;
            (await jobs.CancelTimerAsync("order/7", "reminder")).GetValueOrThrow();
            if (call.Text.Length < 4)
                (await jobs.SetTimerAsync("order/7", "reminder", new Book(call.Text + "!"), NowOf(site))).GetValueOrThrow();
        };

        (await site.Jobs.SetTimerAsync("order/7", "reminder", new Book("!"), NowOf(site), TestToken)).GetValueOrThrow();

        Assert.Empty(await site.RunUntilIdleAsync());
        Assert.Equal(["!", "!!", "!!!", "!!!!"], await site.ReadEffectsAsync());
        Assert.Equal(4, ids.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_timer_that_is_changed_while_its_handler_runs_has_no_effect(bool isMoved)
    {
        await using TwoReplicaTestApplication site = await new TwoReplicaTestApplication(servers, store).StartAsync(replicas: 1);
        site.Act = call => call.Text == "old" ? site.Gate.Task : Task.CompletedTask;
        (await site.Jobs.SetTimerAsync("order/7", "payment", new Book("old"), NowOf(site), TestToken)).GetValueOrThrow();
        await site.WaitForCallsAsync(1);

        (isMoved
            ? await site.Jobs.SetTimerAsync("order/7", "payment", new Book("new"), NowOf(site), TestToken)
            : await site.Jobs.CancelTimerAsync("order/7", "payment", TestToken)).GetValueOrThrow();
        site.Gate.SetResult();

        Execution.ActiveRuns process = site.Replicas[0].GetRequiredService<Execution.ActiveRuns>();
        await site.UntilAsync("the end of the attempt", () => Task.FromResult(process.All.Count == 0));
        Assert.Empty(await site.RunUntilIdleAsync());
        Assert.Equal(isMoved ? ["new"] : [], await site.ReadEffectsAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = ["Suite", "CI"])]
    public async Task A_nontransactional_timer_run_continues_while_later_firings_run_and_its_retry_does_not_revive_the_timer(bool isSetByCommand)
    {
        await using TwoReplicaTestApplication site = new(servers, store) { Configure = static (_, jobs) => jobs.AddQueue("mails", 4) };
        await site.StartAsync(replicas: isSetByCommand ? 1 : 2);
        ConcurrentDictionary<string, Guid> ids = new();
        ConcurrentQueue<string> ends = [];
        site.Act = async call =>
        {
            string text = call.Text.TrimEnd('?');
            (isSetByCommand && text == call.Text
                ? await call.Services.GetRequiredService<ISender>().SendAsync(new Book(text + "?"), call.Cancelled)
                : await call.Services.GetRequiredService<IJobScheduler>().SetTimerAsync(
                    "feed/7", "poll", new Mail(text + "!"), NowOf(site).AddDays(text.Length < 4 ? 0 : 1), call.Cancelled)).GetValueOrThrow();
            if (text != call.Text)
                return;

            CurrentRun run = call.Services.GetRequiredService<CurrentRun>();
            Assert.Equal(ids.GetOrAdd(call.Text, run.Id!.Value), run.Id);
            await site.Gate.Task.WaitAsync(call.Cancelled);
            call.Error = call.Text == "!" && run.Attempt == 1 ? CatgaError.Unavailable("Later.") : null;
            ends.Enqueue(call.Text);
        };
        (await site.Jobs.SetTimerAsync("feed/7", "poll", new Mail("!"), NowOf(site), TestToken)).GetValueOrThrow();
        await site.WakeUntilAsync("the last timer", async () => await site.FindAsync(new RunSearch { Text = "!!!!!" }) is [_]);

        // Several heartbeats pass, and the workers compare their runs with the store.
        DateTimeOffset later = NowOf(site).AddSeconds(7);
        await site.AdvanceUntilAsync("the heartbeats", async () => await site.ReadQueueAsync("mails") is not null && NowOf(site) > later);
        Assert.DoesNotContain(site.Calls, call => call.Cancelled.IsCancellationRequested);
        Assert.True(await site.ReadQueueAsync("mails") is { Running: 4 });

        // Earlier releases look for the timer only under these IDs.
        Assert.Contains(
            Assert.Single(await site.FindAsync(new RunSearch { State = JobRunState.Waiting })).Id,
            Planning.RunIds.OfTimer("feed/7", "poll")[..2]);
        Assert.True((await site.Jobs.TryCancelTimerAsync("feed/7", "poll", TestToken)).GetValueOrThrow());
        site.Gate.SetResult();

        await site.WakeUntilAsync(
            "the ends", async () => await site.FindAsync(new RunSearch { State = JobRunState.Succeeded }) is { Count: >= 4 });
        Assert.Equal(["!", "!", "!!", "!!!", "!!!!"], ends.Order(StringComparer.Ordinal));
        Assert.Empty(await site.FindAsync(new RunSearch { State = JobRunState.Waiting }));
    }

    [Fact]
    public async Task Rescheduling_a_timer_conflicts_with_the_next_firing_that_a_running_handler_has_planned()
    {
        await using TwoReplicaTestApplication site = await new TwoReplicaTestApplication(servers, store).StartAsync(replicas: 1);
        Guid[] ids = Planning.RunIds.OfTimer("feed/7", "poll");
        site.Act = _ => site.Gate.Task;
        (await site.Jobs.SetTimerAsync("feed/7", "poll", new Mail("old"), NowOf(site), TestToken)).GetValueOrThrow();
        await site.WaitForCallsAsync(1);
        JobRun planned = await site.FindAsync(ids[0]) with { Id = ids[1], Version = 0, State = JobRunState.Waiting };

        (await site.Jobs.SetTimerAsync("feed/7", "poll", new Mail("moved"), NowOf(site).AddDays(1), TestToken)).GetValueOrThrow();

        Assert.False(await site.Replicas[0].GetRequiredService<IRunStore>().SaveAsync(new() { Runs = [planned] }, TestToken));
    }

    [Fact]
    public async Task A_timer_run_on_a_worker_of_an_earlier_release_is_not_copied_so_that_the_worker_cannot_repeat_it()
    {
        await using TwoReplicaTestApplication site = await new TwoReplicaTestApplication(servers, store).StartAsync(replicas: 1);
        Guid[] ids = Planning.RunIds.OfTimer("feed/7", "poll");
        (await site.Jobs.SetTimerAsync("feed/7", "poll", new Mail("old"), NowOf(site).AddDays(1), TestToken)).GetValueOrThrow();
        JobRun waiting = await site.FindAsync(ids[0]);
        JobRun[] runs =
        [
            waiting.Claim(Guid.NewGuid().ToString("N"), "earlier", NowOf(site)),
            waiting with { Id = ids[1], Version = 0, StartAt = NowOf(site) },
        ];
        site.Act = async call => (await call.Services.GetRequiredService<IJobScheduler>()
            .SetTimerAsync("feed/7", "poll", new Mail("next"), NowOf(site).AddDays(1), call.Cancelled)).GetValueOrThrow();

        Assert.True(await site.Replicas[0].GetRequiredService<IRunStore>().SaveAsync(new() { Runs = runs }, TestToken));

        await site.WaitForStateAsync(ids[1], JobRunState.Succeeded);
        Assert.Equal(ids.Order(), (await site.FindAsync(new RunSearch { Queue = "mails" })).Select(run => run.Id).Order());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_handler_without_a_transaction_cannot_undo_a_move_or_a_cancellation_of_its_timer(bool moves)
    {
        await using TwoReplicaTestApplication site = await new TwoReplicaTestApplication(servers, store).StartAsync();
        TaskCompletionSource<CatgaResult<Unit>> setAgain = new(TaskCreationOptions.RunContinuationsAsynchronously);
        site.Act = async call =>
        {
            await site.Gate.Task;
            setAgain.SetResult(await call.Services.GetRequiredService<IJobScheduler>()
                .SetTimerAsync("feed/7", "poll", new Mail("next"), NowOf(site).AddDays(1), TestToken));
        };
        (await site.Jobs.SetTimerAsync("feed/7", "poll", new Mail("first"), NowOf(site), TestToken)).GetValueOrThrow();
        await site.WakeUntilAsync("the start", () => Task.FromResult(!site.Calls.IsEmpty));

        (moves
            ? await site.Jobs.SetTimerAsync("feed/7", "poll", new Mail("moved"), NowOf(site).AddDays(1), TestToken)
            : await site.Jobs.CancelTimerAsync("feed/7", "poll", TestToken)).GetValueOrThrow();
        site.Gate.SetResult();

        Assert.True((await setAgain.Task).IsSuccess);
        Assert.Equal(
            moves ? ["""{"text":"moved"}"""] : [],
            (await site.FindAsync(new RunSearch { State = JobRunState.Waiting })).Select(run => run.Content));
    }

    [Fact]
    public async Task Moving_a_timer_warns_that_its_running_handler_without_a_transaction_can_still_cancel_it()
    {
        await using TwoReplicaTestApplication site = await new TwoReplicaTestApplication(servers, store).StartAsync();
        TaskCompletionSource<CatgaResult<Unit>> canceled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        site.Act = async call =>
        {
            await site.Gate.Task;
            canceled.SetResult(await call.Services.GetRequiredService<IJobScheduler>().CancelTimerAsync("feed/7", "poll", TestToken));
        };
        (await site.Jobs.SetTimerAsync("feed/7", "poll", new Mail("first"), NowOf(site), TestToken)).GetValueOrThrow();
        await site.WakeUntilAsync("the start", () => Task.FromResult(!site.Calls.IsEmpty));

        (await site.Jobs.SetTimerAsync("feed/7", "poll", new Mail("moved"), NowOf(site).AddDays(1), TestToken)).GetValueOrThrow();
        site.Gate.SetResult();

        Assert.True((await canceled.Task).IsSuccess);
        Assert.Empty(await site.FindAsync(new RunSearch { State = JobRunState.Waiting }));
        Assert.Contains("it also cancels the moved timer", site.Log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task TryCancelTimer_returns_false_after_the_handler_has_started_and_the_run_continues(bool hasTransaction)
    {
        await using TwoReplicaTestApplication site = await new TwoReplicaTestApplication(servers, store).StartAsync();
        site.Act = _ => site.Gate.Task;
        ICommand command = hasTransaction ? new Book("expired") : new Mail("expired");
        (await site.Jobs.SetTimerAsync("order/7", "payment", command, NowOf(site), TestToken)).GetValueOrThrow();
        await site.WakeUntilAsync("the start", () => Task.FromResult(!site.Calls.IsEmpty));

        Assert.False((await site.Jobs.TryCancelTimerAsync("order/7", "payment", TestToken)).GetValueOrThrow());

        site.Gate.SetResult();
        await site.WaitForStateAsync(Planning.RunIds.OfTimer("order/7", "payment")[0], JobRunState.Succeeded);
        Assert.False((await site.Jobs.TryCancelTimerAsync("order/7", "payment", TestToken)).GetValueOrThrow());
        Assert.False((await site.Jobs.TryCancelTimerAsync("order/7", "unknown", TestToken)).GetValueOrThrow());
    }

    [Fact]
    [Trait("Suite", "CI")]
    public async Task An_order_that_races_with_its_timeout_is_either_paid_or_expired()
    {
        await using TwoReplicaTestApplication site = await new TwoReplicaTestApplication(servers, store).StartAsync(replicas: 1);
        site.Act = async call =>
        {
            if (call.Text.Split(' ') is [var order, "paid"]
                && !(await call.Services.GetRequiredService<IJobScheduler>().TryCancelTimerAsync(order, "payment")).GetValueOrThrow())
            {
                call.Error = CatgaError.Invalid("The order has expired.");
            }
        };
        string[] orders = [.. Enumerable.Range(10, 60).Select(number => $"{number}")];

        foreach (string[] some in orders.Chunk(6))
        {
            await Task.WhenAll(some.Select(async order =>
            {
                DateTimeOffset time = NowOf(site).AddDays(order == "10" ? 1 : 0);
                (await site.Jobs.SetTimerAsync(order, "payment", new Book($"{order} expired"), time, TestToken)).GetValueOrThrow();
                _ = await EnqueueManyContractTests.SendAsync(site, new Book($"{order} paid"));
            }));
        }

        Assert.Empty(await site.RunUntilIdleAsync());
        string[] effects = await site.ReadEffectsAsync();
        Assert.Equal(orders, effects.Select(effect => effect[..2]).Order(StringComparer.Ordinal));
        Assert.Contains("10 paid", effects);
    }

    private static DateTimeOffset NowOf(TwoReplicaTestApplication site) => site.Replicas[0].GetRequiredService<TimeProvider>().GetUtcNow();
}

[Trait("Suite", "Extended")]
public sealed class PostgresTimerTests(DatabaseServersFixture servers) : TimerContractTests(servers, StoreKind.Postgres);

[Trait("Suite", "MariaDb")]
public sealed class MariaDbTimerTests(DatabaseServersFixture servers) : TimerContractTests(servers, StoreKind.MariaDb);

public sealed class ReplicatedStoreTimerTests(DatabaseServersFixture servers) : TimerContractTests(servers, StoreKind.Replicated);
