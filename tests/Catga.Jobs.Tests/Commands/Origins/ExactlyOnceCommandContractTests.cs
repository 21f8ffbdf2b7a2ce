using Catga.Cluster;
using Catga.Jobs.Operating;
using Catga.Jobs.Tests.Commands.Applications;
using Catga.TestKit.Waiting;

namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>The rules that make a command take effect once. They also hold for the individual calls.</summary>
public abstract class ExactlyOnceCommandContractTests(BankFixture banks, Registration registration)
{
    private const string Locked = "IOException: The vault is locked.";

    [Theory]
    [OriginTestCases(Rule.Idempotency)]
    public async Task A_duplicate_command_succeeds_and_changes_nothing(SetUp setUp, MessageOrigin origin)
    {
        foreach (DepositKind kind in origin == MessageOrigin.BackgroundEndpoint || origin.IsEvent()
            ? [DepositKind.HandledOnce]
            : (DepositKind[])[DepositKind.HandledOnce, DepositKind.Plain])
        {
            await using OriginTestCase cell = await banks.OpenAsync(setUp, origin, Rule.Idempotency, registration);
            cell.Order = new() { Kind = kind };

            (FirstAttemptOutcome first, FirstAttemptOutcome repeat) = (await cell.SendAsync(), await cell.SendAsync());

            // Without the inbox, only the origin can detect a duplicate.
            int times = cell.Expected switch
            {
                "MessageId" or "Idempotency-Key" when origin != MessageOrigin.SendToOwner => kind == DepositKind.Plain ? 2 : 1,
                "MessageId" or "Run ID" or "Message ID" or "CommandId" => 1,
                "Each run is new" => 2,
                _ => throw cell.Unchecked(),
            };
            Assert.Equal((kind, null, null, times), (kind, first.Failure, repeat.Failure, cell.Account.Calls.Count));
            Assert.Equal(Enumerable.Repeat(5, times), await cell.ReadAmountsAsync());
        }
    }

    [Theory]
    [OriginTestCases(Rule.ReusedId)]
    public async Task A_different_command_with_a_reused_id_changes_nothing(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await OpenAsync(setUp, origin, Rule.ReusedId);
        if (origin == MessageOrigin.ForwardedSend)
            cell.Order = new() { Kind = DepositKind.HandledOnce };
        await cell.SendAsync();

        FirstAttemptOutcome other = await cell.SendAsync(cell.Order with { Amount = 7 });

        Assert.Equal(cell.Expected == "Ignored" ? null : cell.Expected, other.Code);
        if (other is { Code: ClusterErrorCodes.IdReused, Status: null } && origin != MessageOrigin.SendToOwner)
        {
            string name = origin.IsEvent() ? "bank.deposited#books" : cell.Order.Kind == DepositKind.Plain ? "bank.plain" : "bank.once";
            Assert.Equal(ClusterErrors.IdReused(name).ToString(), other.Failure);
        }

        Assert.Equal(5, Assert.Single(await cell.ReadAmountsAsync()));
    }

    [Theory]
    [OriginTestCases(Rule.Exception)]
    public async Task An_exception_changes_nothing_and_is_hidden_only_from_clients(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await OpenAsync(setUp, origin, Rule.Exception);
        cell.Account.Answer = _ => throw new IOException("The vault is locked.");

        FirstAttemptOutcome outcome = await cell.SendAsync();

        Assert.True(cell.Expected switch
        {
            "Thrown" => outcome.Failure == $"thrown {Locked}",
            "Hidden" => !$"{outcome.Error}{outcome.Body}".Contains("vault", StringComparison.Ordinal)
                && (origin.IsRun() ? outcome.IsRetried : outcome is { Status: 500 } or { Code: CatgaErrorCodes.HandlerFailed }),
            "Stored, and retried" when origin.IsRun() => outcome is { Failure: Locked, IsRetried: true },
            "Stored, and retried" => outcome.IsRetried && outcome.Failure!.Contains("The vault is locked.", StringComparison.Ordinal),
            "Described" => outcome.Failure == $"catga.handler_failed: {Locked}",
            "Thrown or described" => outcome.Failure == (setUp == SetUp.DatabaseAlone ? $"thrown {Locked}" : $"catga.handler_failed: {Locked}"),
            _ => throw cell.Unchecked(),
        } || IsThrownToTestServer(cell, outcome), $"{outcome}");
        Assert.Empty(await cell.ReadAmountsAsync());
    }

    [Theory]
    [InlineData(SetUp.DatabaseAlone, MessageOrigin.DelayedCommand)]
    [InlineData(SetUp.ReplicatedStore, MessageOrigin.BusCommand)]
    public async Task The_error_includes_the_inner_exception(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await OpenAsync(setUp, origin, Rule.Exception);
        cell.Account.Answer = _ => throw new IOException("See the inner exception.", new TimeoutException("The vault is slow."));

        FirstAttemptOutcome outcome = await cell.SendAsync();

        Assert.EndsWith(
            "IOException: See the inner exception. (TimeoutException: The vault is slow.)", outcome.Failure, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Suite", "Extended")]
    [OriginTestCases(Rule.TimeLimit, Where = nameof(CanWaitLong))]
    public async Task A_slow_handler_succeeds_within_the_timeout_of_its_origin(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await OpenOwnAsync(setUp, origin, Rule.TimeLimit);
        Task<FirstAttemptOutcome> sending = await cell.BeginAsync();

        // Four minutes outlast all of a follower's retries, and the time for which the leader caches a response.
        await cell.Bank.LetPassAsync(LimitOf(cell) == BankTestApplication.ForwardingTimeout ? BankTestApplication.ForwardingTimeout / 3 : TimeSpan.FromMinutes(4));
        cell.Account.LetEnd();

        Assert.Equal((null, 1), ((await sending).Failure, cell.Account.Calls.Count));
        Assert.Equal(5, Assert.Single(await cell.ReadAmountsAsync()));
    }

    [Theory]
    [OriginTestCases(Rule.TimeLimit, Where = nameof(HasLimit))]
    [Trait("Suite", "CI")]
    public async Task A_handler_that_times_out_changes_nothing_and_the_error_reports_the_timeout(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await OpenOwnAsync(setUp, origin, Rule.TimeLimit);
        Task<FirstAttemptOutcome> sending = await cell.BeginAsync(waitingCalls: int.MaxValue);

        cell.Bank.Clock.Advance(LimitOf(cell)!.Value);
        FirstAttemptOutcome outcome = await sending;

        // A cluster node times out at the same moment, and cannot know that nothing was committed.
        // An event for the leader has two timers with one due time: that of its delivery, and that of its forwarding.
        bool isUnknown = outcome.Failure?.StartsWith(ClusterErrorCodes.OutcomeUnknown, StringComparison.Ordinal) == true;
        (string code, string limit) = (origin, setUp) switch
        {
            (MessageOrigin.OutboxEvent, SetUp.ReplicatedStore) when isUnknown => (ClusterErrorCodes.OutcomeUnknown, "the timeout of outbox"),
            (MessageOrigin.BusEvent, SetUp.ReplicatedStore) when isUnknown => (ClusterErrorCodes.OutcomeUnknown, "the timeout of queue bank"),
            (MessageOrigin.OutboxEvent, _) => ("", "00:06:00"),
            (_, SetUp.DatabaseAlone) or (MessageOrigin.BusEvent, _) => (CatgaErrorCodes.TimedOut, "00:06:00"),
            (MessageOrigin.CustomSource, _) => (ClusterErrorCodes.OutcomeUnknown, "the timeout of payments.csv"),
            _ when origin.IsBus() => (ClusterErrorCodes.OutcomeUnknown, "the timeout of queue bank"),
            _ => (ClusterErrorCodes.OutcomeUnknown, "Cluster:Forwarding:Timeout"),
        };
        Assert.StartsWith(code, outcome.Failure, StringComparison.Ordinal);
        Assert.Contains(limit, outcome.Failure, StringComparison.Ordinal);
        Assert.Empty(await cell.ReadAmountsAsync());
    }

    [Theory]
    [OriginTestCases(Rule.Failover, Where = nameof(HasCluster))]
    public async Task The_next_leader_runs_what_a_former_one_has_not_committed(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await OpenAsync(setUp, origin, Rule.Failover);

        FirstAttemptOutcome outcome = await FailOverAsync(cell);

        Assert.Equal(("Takes effect once", null, 2), (cell.Expected, outcome.Failure, cell.Account.Calls.Count));
        Assert.Equal(5, Assert.Single(await cell.ReadAmountsAsync()));
    }

    [Theory]
    [OriginTestCases(Rule.Failover, Where = nameof(HasCluster))]
    public async Task A_handler_that_ignores_the_loss_of_leadership_takes_effect_once(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await OpenAsync(setUp, origin, Rule.Failover);
        cell.Account.IgnoresCancellation = true;

        FirstAttemptOutcome outcome = await FailOverAsync(cell);

        Assert.Null(outcome.Failure);
        Assert.Equal(5, Assert.Single(await cell.ReadAmountsAsync()));
    }

    [Theory]
    [InlineData(SetUp.DatabaseInCluster)]
    [InlineData(SetUp.ReplicatedStore)]
    [Trait("Suite", "CI")]
    public async Task The_retry_of_a_bus_reaches_the_handler_after_an_error_on_the_next_leader(SetUp setUp)
    {
        await using BankFixture own = new();
        await using OriginTestCase cell = LeaveOutInbox(await own.OpenAsync(setUp, MessageOrigin.BusCommand, Rule.Failover, registration));
        cell.Account.Answer = static call => call == 2 ? CatgaError.Conflict("The account is locked.") : null;
        Task<FirstAttemptOutcome> sending = await cell.BeginAsync();

        // A former leader that still runs can report its rollback, and then the next one has no reason to record errors.
        cell.Bank.Cluster.Kill(cell.Bank.Cluster.Leader);
        (FirstAttemptOutcome first, FirstAttemptOutcome retry) = (await sending, await cell.SendAsync());

        Assert.Equal((CatgaErrorCodes.Conflict, null), (first.Code, retry.Failure));
        Assert.Equal(5, Assert.Single(await cell.ReadAmountsAsync()));
    }

    [Theory]
    [OriginTestCases(Rule.Failover, Where = nameof(OutlivesLeader), Basic = nameof(IsTypical))]
    public async Task The_next_leader_returns_the_stored_reply_if_the_former_leader_died_before_responding(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await OpenOwnAsync(setUp, origin, Rule.Failover);
        if (cell.Order.Kind == DepositKind.Plain)
            cell.Bank.Cluster.KillLeaderBeforeReplyTo<PlainDeposit>();
        else
            cell.Bank.Cluster.KillLeaderBeforeReplyTo<OnceDeposit>();

        // The leader must not die before it has confirmed the call that stores the run.
        cell.Account.WaitingCalls = origin.IsRun() ? 1 : 0;
        FirstAttemptOutcome outcome = await cell.SendAsync(cell.Order with { WhenStored = cell.Account.LetEnd });

        Assert.Equal((null, 1), (outcome.Failure, cell.Account.Calls.Count));
        await Poll.UntilAsync("the next leader", () => cell.Bank.Cluster is { Nodes.Count: 2, Followers.Count: 1 });
        Assert.Equal(5, Assert.Single(await cell.ReadAmountsAsync()));
    }

    [Theory]
    [InlineData(MessageOrigin.EnqueuedCommand)]
    [InlineData(MessageOrigin.BackgroundBusEvent, Traits = ["Suite", "CI"])]
    public async Task A_run_is_added_once_if_the_leader_dies_before_confirming_the_enqueue(MessageOrigin origin)
    {
        await using OriginTestCase cell = await OpenOwnAsync(SetUp.ReplicatedStore, origin, Rule.Failover);
        cell.Bank.Cluster.KillLeaderBeforeReplyTo<EnqueueRun>();

        FirstAttemptOutcome outcome = await cell.SendAsync(cell.Order with { WaitsForRun = false });

        Assert.Equal((null, 2), (outcome.Failure, cell.Bank.Cluster.Nodes.Count));
        IJobScheduler jobs = cell.Bank.Follower.GetRequiredService<IJobScheduler>();
        Assert.Single((await jobs.FindRunsAsync(new(), TestContext.Current.CancellationToken)).GetValueOrThrow());
    }

    private async Task<OriginTestCase> OpenAsync(SetUp setUp, MessageOrigin origin, Rule rule) =>
        LeaveOutInbox(await banks.OpenAsync(setUp, origin, rule, registration));

    private async Task<OriginTestCase> OpenOwnAsync(SetUp setUp, MessageOrigin origin, Rule rule) =>
        LeaveOutInbox(await BankFixture.OpenOwnAsync(setUp, origin, rule, registration));

    // An origin that identifies its commands must keep these rules without the help of the inbox.
    private static OriginTestCase LeaveOutInbox(OriginTestCase cell)
    {
        if (cell.Origin is not (MessageOrigin.DirectSend or MessageOrigin.Timer) && !cell.Origin.IsMapped())
            cell.Order = new() { Kind = DepositKind.Plain };
        return cell;
    }

    /// <summary>Fails over from the node whose handler is waiting to another node.</summary>
    private static async Task<FirstAttemptOutcome> FailOverAsync(OriginTestCase cell)
    {
        TestCluster cluster = cell.Bank.Cluster;
        Task<FirstAttemptOutcome> sending = await cell.BeginAsync();
        if (cell is { Origin: MessageOrigin.SendToOwner, Bank.SetUp: SetUp.DatabaseInCluster })
            await cell.ClaimAsync(cluster.Leader, cell.Account.Name);
        else
            cluster.Elect(cluster.Followers[0]);
        return await sending;
    }

    // The individual calls add no exception handler, and the test server throws where Kestrel returns 500.
    private bool IsThrownToTestServer(OriginTestCase cell, FirstAttemptOutcome outcome) =>
        registration != Registration.Service && cell.Origin == MessageOrigin.MappedEndpoint
        && outcome.Failure == $"thrown {Locked}";

    private static TimeSpan? LimitOf(OriginTestCase cell) => cell.Expected switch
    {
        "None" or "None by default" => null,
        "Cluster:Forwarding:Timeout" => cell.Bank.SetUp == SetUp.DatabaseAlone ? null : BankTestApplication.ForwardingTimeout,
        "Catga:Outbox:Timeout" or "MessageDelivery.Timeout" or "CommandContext.Timeout" => BankTestApplication.DeliveryTimeout,
        _ => throw cell.Unchecked(),
    };

    // SQLite has one writer, so the transaction of the waiting handler would block the relay until the relay fails.
    private static bool CanWaitLong(SetUp setUp, MessageOrigin origin) => origin != MessageOrigin.OutboxEvent || setUp == SetUp.ReplicatedStore;

    private static bool HasLimit(SetUp setUp, MessageOrigin origin) => CanWaitLong(setUp, origin)
        && !OriginsDocumentReader.Find(origin, Rule.TimeLimit).StartsWith("None", StringComparison.Ordinal);

    private static bool HasCluster(SetUp setUp, MessageOrigin _) => setUp != SetUp.DatabaseAlone;

    // A test cluster can lose only the reply to a command, and a caller on the leader dies with it.
    private static bool OutlivesLeader(SetUp setUp, MessageOrigin origin) => setUp != SetUp.DatabaseAlone && !origin.IsEvent()
        && origin is not (MessageOrigin.DirectSend or MessageOrigin.BusCommandOnTheLeader)
        && (setUp, origin) != (SetUp.DatabaseInCluster, MessageOrigin.SendToOwner);

    // Each case starts its own cluster, so the basic tests have one for each store.
    private static bool IsTypical(SetUp setUp, MessageOrigin origin) =>
        (setUp, origin) is (SetUp.DatabaseInCluster, MessageOrigin.ForwardedSend) or (SetUp.ReplicatedStore, MessageOrigin.EnqueuedCommand);
}

[Collection<SharedBanks>]
public sealed class ServiceCommandTests(BankFixture banks) : ExactlyOnceCommandContractTests(banks, Registration.Service);

[Trait("Suite", "Extended")]
[SampledOriginTestCases(0)]
public sealed class IndividualCallCommandTests(BankFixture banks) : ExactlyOnceCommandContractTests(banks, Registration.IndividualCalls), IClassFixture<BankFixture>;
