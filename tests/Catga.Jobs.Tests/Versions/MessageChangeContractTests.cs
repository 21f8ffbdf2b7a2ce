using System.Diagnostics;
using System.Text.Json.Nodes;
using Catga.Cluster;
using Catga.Jobs.Tests.Harness;
using Catga.TestKit.Databases;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Jobs.Tests.Versions;

#pragma warning disable CATGA011 // The releases of a message share its name.

/// <summary>Replicas run different releases of an application, whose messages differ.</summary>
public abstract class MessageChangeContractTests(DatabaseServersFixture servers, StoreKind store)
{
    private static readonly TimeSpan Later = TimeSpan.FromSeconds(5);

    private readonly Recording _recording = new();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Unreadable_work_is_kept_and_reported_and_runs_after_a_corrected_release()
    {
        await using TwoReplicaTestApplication site = await StartAsync(
            services => services.AddCommand<First.Bill>().AddEvent<First.Issued>(),
            services => services.AddCommand<Second.Bill>().AddEvent<Second.Issued>(),
            services => services.AddCommand<Second.Bill>().AddEvent<Second.Issued>()
                .AddConversion<Second.Bill>(json => json.TryAdd("vatRate", 19))
                .AddConversion<Second.Issued>(json => json["amount"] = json.Remove("total", out JsonNode? total) ? total : null));
        Guid id = (await JobsOf(site, 0).SendAtAsync(new First.Bill(7), site.Clock.GetUtcNow() + Later, null, TestToken)).GetValueOrThrow();
        await site.Replicas[0].ActAsync(scope => scope.GetRequiredService<IOutbox>().Enqueue(new First.Issued(70), delay: Later));

        await DeployAsync(site, 1);
        IReadOnlyList<UnreadableWork> foreseen = await site.Replicas[1].FindUnreadableWorkAsync(TestToken);
        await site.AdvanceUntilAsync("the health check", async () => await HealthAsync(site.Replicas[1]) is { } text
            && text.Contains("'vatRate'", StringComparison.Ordinal) && text.Contains("'total'", StringComparison.Ordinal), only: 1, steps: 4);
        await site.AdvanceUntilAsync(
            "an attempt", async () => (await JobsOf(site, 1).FindRunAsync(id, TestToken)).GetValueOrThrow().Error is not null, only: 1, steps: 4);
        JobRun kept = (await JobsOf(site, 1).FindRunAsync(id, TestToken)).GetValueOrThrow();
        int early = _recording.Received.Count;
        await DeployAsync(site, 2);
        await site.AdvanceUntilAsync("both effects", async () => (await site.ReadEffectsAsync()).Length >= 2, only: 2, steps: 4);

        Assert.Equal([("bill", 1), ("issued", 1)], foreseen.Select(work => (work.Name, work.Count)));
        Assert.Equal((0, 0), (early, kept.Failures));
        Assert.Contains("AddConversion", kept.Error);
        Assert.Equal([$"{new Second.Bill(7, 19)}", $"{new Second.Issued(70)}"], (await site.ReadEffectsAsync()).Order());
        await site.AdvanceUntilAsync("a healthy replica", async () => await HealthAsync(site.Replicas[2]) is null, only: 2, steps: 4);
    }

    [Fact]
    public async Task The_health_check_reports_unreadable_work_before_it_counts_as_stalled()
    {
        await using TwoReplicaTestApplication site = await StartAsync(
            services => services.AddCommand<First.Bill>(), services => services.AddCommand<Second.Bill>());
        (await JobsOf(site, 0).SendAtAsync(new First.Bill(7), site.Clock.GetUtcNow().AddDays(1), null, TestToken)).GetValueOrThrow();

        await DeployAsync(site, 1);
        await site.AdvanceUntilAsync("the health check", async () => await HealthAsync(site.Replicas[1]) is not null, only: 1);

        Assert.StartsWith("Work of bill is kept, but cannot run.", await HealthAsync(site.Replicas[1]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_timer_and_a_saved_job_keep_the_names_of_their_enums()
    {
        await using TwoReplicaTestApplication site = await StartAsync(
            services => services.AddCommand<First.Remind>(), services => services.AddCommand<Second.Remind>());
        DateTimeOffset due = site.Clock.GetUtcNow() + Later;
        (await JobsOf(site, 0).SetTimerAsync("invoice/1", "remind", new First.Remind(First.Level.FinalNotice), due, TestToken)).GetValueOrThrow();
        (await JobsOf(site, 0).SaveJobAsync("dunning", new First.Remind(First.Level.Collections), new("0 3 1 7 *"), TestToken)).GetValueOrThrow();

        await DeployAsync(site, 1);
        (await site.Jobs.RunNowAsync("dunning", TestToken)).GetValueOrThrow();
        await site.AdvanceUntilAsync("both runs", () => Task.FromResult(_recording.Received.Count >= 2), only: 1);

        Assert.Equal([Second.Level.FinalNotice, Second.Level.Collections], _recording.Received.Cast<Second.Remind>().Select(each => each.Level).Order());
        Assert.Equal("""{"level":3}""", Assert.Single((await site.Jobs.ReadJobsAsync(cancellationToken: TestToken)).GetValueOrThrow()).Content);
        Assert.Equal("""{"level":3}""", (await site.Jobs.ReadRunsAsync("dunning", cancellationToken: TestToken)).GetValueOrThrow()[^1].Content);
    }

    [Fact]
    public async Task A_repeat_across_a_release_gets_its_reply_or_learns_that_it_has_taken_effect()
    {
        await using TwoReplicaTestApplication site = await StartAsync(
            services => services.AddQuestion<First.Pay, First.Receipt>().AddQuestion<First.Close, First.Receipt>().AddCommand<First.Charge>(),
            services => services.AddQuestion<Second.Pay, Second.LongReceipt>().AddQuestion<Second.Close, Second.Receipt>().AddCommand<Second.Charge>());
        (Guid id, DateTimeOffset tomorrow) = (Guid.NewGuid(), site.Clock.GetUtcNow().AddDays(1));
        _recording.Reply = new First.Receipt(70);
        (await site.Replicas[0].SendAsync(new First.Pay(id, 70))).GetValueOrThrow();
        (await site.Replicas[0].SendAsync(new First.Close(id))).GetValueOrThrow();
        (await JobsOf(site, 0).SendAtAsync(new First.Charge(1), tomorrow, id, TestToken)).GetValueOrThrow();

        await DeployAsync(site, 1);

        Assert.Equal(new(70), (await site.Replicas[1].SendAsync(new Second.Pay(id, 70))).GetValueOrThrow());
        Assert.Equal(ClusterErrorCodes.IdReused, (await site.Replicas[1].SendAsync(new Second.Pay(id, 70, VatId: "DE1"))).Error?.Code);
        Assert.Equal(ClusterErrorCodes.UnreadableReply, (await site.Replicas[1].SendAsync(new Second.Close(id))).Error?.Code);
        Assert.Null((await site.Jobs.SendAtAsync(new Second.Charge(1), tomorrow, id, TestToken)).Error);
        Assert.Equal(CatgaErrorCodes.Conflict, (await site.Jobs.SendAtAsync(new Second.Charge(1, Discount: 30), tomorrow, id, TestToken)).Error?.Code);
        Assert.Equal(2, _recording.Received.Count);
    }

    [Fact]
    [Trait("Suite", "CI")]
    public async Task Work_that_uses_a_new_member_takes_effect_once_with_its_value_beside_an_old_replica()
    {
        const int Pairs = 100;
        await using TwoReplicaTestApplication site = await StartAsync(
            services => services.AddCommand<First.Charge>().AddEvent<First.Charged>(),
            services => services.AddCommand<Second.Charge>().AddEvent<Second.Charged>());
        await AddAsync(site, 1);
        Lead(site, 1);
        (await site.Jobs.PauseQueueAsync(BackgroundAttribute.DefaultQueue, TestToken)).GetValueOrThrow();
        (await site.Jobs.EnqueueManyAsync(Enumerable.Range(0, Pairs).Select(each => new Second.Charge(each, 30)), null, TestToken)).GetValueOrThrow();
        await site.Replicas[1].ActAsync(scope => Array.ForEach(
            [.. Enumerable.Range(0, Pairs)], each => scope.GetRequiredService<IOutbox>().Enqueue(new Second.Charged(each, 30), delay: Later)));

        // With the replicated store, only the leader runs transactions. With SQLite, a busy replica can keep the other
        // one from the file, so the old one must be woken first.
        Lead(site, 0);
        (await JobsOf(site, 0).ResumeQueueAsync(BackgroundAttribute.DefaultQueue, TestToken)).GetValueOrThrow();
        await site.UntilAsync("the old replica's first attempt", () => Task.FromResult(
            store != StoreKind.Sqlite || site.Log.Contains("Work of charge waits", StringComparison.Ordinal)));
        await site.AdvanceUntilAsync("the old replica's attempts", () => Task.FromResult(
            site.Log.Contains("Work of charge waits", StringComparison.Ordinal)
            && (store != StoreKind.Replicated || site.Log.Contains("Work of charged#recorder waits", StringComparison.Ordinal))));
        Lead(site, 1);
        await site.AdvanceUntilAsync("all effects", async () => _recording.Received.Count >= 2 * Pairs && (await site.ReadEffectsAsync()).Length >= 2 * Pairs);

        Assert.Equal(
            Enumerable.Range(0, Pairs).SelectMany(each => (string[])[$"{new Second.Charge(each, 30)}", $"{new Second.Charged(each, 30)}"]).Order(),
            (await site.ReadEffectsAsync()).Order());
    }

    // The nodes of a test cluster start together, so only a database can have one release after another.
    private protected async Task RenameAHandlerAndAddItsFormerNameLaterAsync()
    {
        await using TwoReplicaTestApplication site = await StartAsync(
            services => services.AddEvent<First.Issued>(),
            services => services.AddNotificationHandler<First.Issued, RenamedHandler>(),
            services => services.AddNotificationHandler<First.Issued, NamedHandler>());
        await DeployAsync(site, 1);
        await site.Replicas[1].ActAsync(scope => scope.GetRequiredService<IOutbox>().Enqueue(new First.Issued(70)));
        await site.AdvanceUntilAsync("the kept run", async () =>
            (await JobsOf(site, 1).FindRunsAsync(new() { Name = "issued#recorder" }, TestToken)).GetValueOrThrow() is [_], only: 1);

        await DeployAsync(site, 2);
        await site.AdvanceUntilAsync("its end", async () => await site.FindAsync(new RunSearch { Name = "issued#recorder" }) is [{ State: JobRunState.Succeeded }], only: 2);

        Assert.Single(_recording.Received);
    }

    [Fact]
    [Trait("Suite", "Extended")]
    public async Task The_check_finds_each_of_many_waiting_runs()
    {
        int count = IterationCount.Of(12_000, benchmark: 100_000);
        await using TwoReplicaTestApplication site = await StartAsync(
            services => services.AddCommand<First.Bill>().Configure<Store.StoreOptions>(options => options.MaxStoreBytes = 1L << 30),
            services => services.AddCommand<Second.Bill>().Configure<Store.StoreOptions>(options => options.MaxStoreBytes = 1L << 30));
        (await JobsOf(site, 0).PauseQueueAsync(BackgroundAttribute.DefaultQueue, TestToken)).GetValueOrThrow();
        foreach (int[] some in Enumerable.Range(0, count).Chunk(500))
            (await JobsOf(site, 0).EnqueueManyAsync(some.Select(each => new First.Bill(each)), null, TestToken)).GetValueOrThrow();

        Assert.Empty(await TimeAsync(site.Replicas[0]));
        await DeployAsync(site, 1);
        Assert.Equal(count, Assert.Single(await TimeAsync(site.Replicas[1])).Count);

        static async Task<IReadOnlyList<UnreadableWork>> TimeAsync(IServiceProvider replica)
        {
            long start = Stopwatch.GetTimestamp();
            IReadOnlyList<UnreadableWork> found = await replica.FindUnreadableWorkAsync(TestToken);
            TestContext.Current.TestOutputHelper!.WriteLine($"Found {found.Count} problems in {Stopwatch.GetElapsedTime(start).TotalSeconds:0.0} s");
            return found;
        }
    }

    private static IJobScheduler JobsOf(TwoReplicaTestApplication site, int replica) => site.Replicas[replica].GetRequiredService<IJobScheduler>();

    private static async Task<string?> HealthAsync(IServiceProvider replica) =>
        (await replica.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Name == "catga-work", TestToken))
        .Entries["catga-work"] is { Status: not HealthStatus.Healthy } entry ? entry.Description : null;

    /// <summary>Starts the first release. The replicated store needs all its nodes, so the later ones wait as followers.</summary>
    private Task<TwoReplicaTestApplication> StartAsync(params Action<IServiceCollection>[] releases)
    {
        int next = 0;
        return new TwoReplicaTestApplication(servers, store) { More = services => releases[next++](services.AddRecording(_recording)) }
            .StartAsync(store == StoreKind.Replicated ? releases.Length : 1);
    }

    private async Task DeployAsync(TwoReplicaTestApplication site, int release)
    {
        if (store != StoreKind.Replicated)
            await site.StopAsync(release - 1);
        await AddAsync(site, release);
        Lead(site, release);
    }

    // Each replica of a database has its own clock.
    private async Task AddAsync(TwoReplicaTestApplication site, int release)
    {
        if (store == StoreKind.Replicated)
            return;
        DateTimeOffset now = site.Replicas[release - 1].GetRequiredService<TimeProvider>().GetUtcNow();
        await site.AddReplicaAsync(now);
    }

    private void Lead(TwoReplicaTestApplication site, int release)
    {
        if (store == StoreKind.Replicated)
            site.Cluster.Elect(site.Cluster.Nodes[release]);
    }

    private static class First
    {
        internal enum Level { Reminder, SecondReminder, FinalNotice, Collections }

        [MessageName("bill")]
        internal sealed record Bill(int Customer) : ICommand;

        [MessageName("issued")]
        internal sealed record Issued(decimal Total) : INotification;

        [MessageName("remind")]
        internal sealed record Remind(Level Level) : ICommand;

        [MessageName("charge")]
        internal sealed record Charge(int Number) : ICommand;

        [MessageName("charged")]
        internal sealed record Charged(int Number) : INotification;

        [MessageName("pay")]
        internal sealed record Pay(Guid MessageId, decimal Total) : ICommand<Receipt>, IIdentified;

        [MessageName("close")]
        internal sealed record Close(Guid MessageId) : ICommand<Receipt>, IIdentified;

        internal sealed record Receipt(decimal Total);
    }

    private static class Second
    {
        internal enum Level { Reminder, FinalNotice, Collections }

        [MessageName("bill")]
        internal sealed record Bill(int Customer, decimal VatRate) : ICommand;

        [MessageName("issued")]
        internal sealed record Issued(decimal Amount) : INotification;

        [MessageName("remind")]
        internal sealed record Remind(Level Level) : ICommand;

        [MessageName("charge")]
        internal sealed record Charge(int Number, int Discount = 0) : ICommand;

        [MessageName("charged")]
        internal sealed record Charged(int Number, int Discount = 0) : INotification;

        [MessageName("pay")]
        internal sealed record Pay(Guid MessageId, decimal Total, string? VatId = null) : ICommand<LongReceipt>, IIdentified;

        [MessageName("close")]
        internal sealed record Close(Guid MessageId) : ICommand<Receipt>, IIdentified;

        internal sealed record Receipt(decimal Amount);

        internal sealed record LongReceipt(decimal Total, string Currency = "EUR");
    }

    [NotRegistered]
    [HandlerName("mailer")]
    private class RenamedHandler(Recording recording) : INotificationHandler<First.Issued>
    {
        public ValueTask HandleAsync(First.Issued notification, CancellationToken cancellationToken)
        {
            recording.Received.Enqueue(notification);
            return default;
        }
    }

    [NotRegistered]
    [HandlerName("mailer", FormerNames = ["recorder"])]
    private sealed class NamedHandler(Recording recording) : RenamedHandler(recording);
}

public sealed class SqliteMessageChangeTests(DatabaseServersFixture servers) : MessageChangeContractTests(servers, StoreKind.Sqlite)
{
    [Fact]
    public Task A_handler_that_gets_its_former_name_a_release_late_has_each_event_once() => RenameAHandlerAndAddItsFormerNameLaterAsync();
}

public sealed class ReplicatedStoreMessageChangeTests(DatabaseServersFixture servers) : MessageChangeContractTests(servers, StoreKind.Replicated);

[Trait("Suite", "CI")]
public sealed class PostgresMessageChangeTests(DatabaseServersFixture servers) : MessageChangeContractTests(servers, StoreKind.Postgres);
