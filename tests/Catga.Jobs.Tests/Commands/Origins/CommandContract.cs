using Catga.Cluster;
using Catga.Jobs.Operating;
using Catga.Jobs.Tests.Commands.Applications;
using Catga.TestKit.Waiting;

namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>
/// What a command with a transaction can rely on, whatever its origin and its store. Every difference here stands in
/// the table of docs/reference/messages.md.
/// </summary>
public abstract class CommandContract(int defaults)
{
    private readonly Pay _payment = new(Guid.NewGuid(), Amount: 5);

    public static TheoryData<SetUp, Origin> All => Cases((_, _) => true);

    public static TheoryData<SetUp, Origin> InClusters => Cases((setUp, _) => setUp != SetUp.DatabaseAlone);

    public static TheoryData<SetUp, Origin> OnFollowers => Cases((setUp, origin) =>
        setUp != SetUp.DatabaseAlone && origin is not (Origin.Client or Origin.BusOnLeader or Origin.Event or Origin.BackgroundEvent));

    public static TheoryData<SetUp, Origin> Limited => Cases((_, origin) => origin != Origin.Client && !origin.IsRun());

    public static TheoryData<SetUp, Origin> Patient => Cases((_, origin) => origin != Origin.Forwarded);

    [Theory]
    [MemberData(nameof(All))]
    public async Task A_repeat_succeeds_and_changes_nothing(SetUp setUp, Origin origin)
    {
        await using Bank bank = await Bank.StartAsync(defaults, setUp, isHandledOnce: origin == Origin.Client);

        string? first = await bank.SendAsync(origin, _payment).InTimeAsync();
        string? repeat = await bank.SendAsync(origin, _payment).InTimeAsync();

        Assert.Equal((null, null, 1), (first, repeat, bank.Script.Runs));
        Assert.Equal(5, Assert.Single(await bank.ReadAmountsAsync()));
    }

    [Theory]
    [InlineData(SetUp.DatabaseAlone)]
    [InlineData(SetUp.DatabaseInCluster)]
    [InlineData(SetUp.ReplicatedStore)]
    public async Task The_repeat_of_a_client_is_a_new_command_unless_the_handler_is_handled_once(SetUp setUp)
    {
        await using Bank bank = await Bank.StartAsync(defaults, setUp);

        await bank.SendAsync(Origin.Client, _payment).InTimeAsync();
        await bank.SendAsync(Origin.Client, _payment).InTimeAsync();

        Assert.Equal(10, (await bank.ReadAmountsAsync()).Sum());
    }

    [Theory]
    [MemberData(nameof(All))]
    [Trait("Suite", "Full")]
    public async Task The_id_of_another_command_changes_nothing(SetUp setUp, Origin origin)
    {
        await using Bank bank = await Bank.StartAsync(defaults, setUp, isHandledOnce: origin == Origin.Client);
        await bank.SendAsync(origin, _payment).InTimeAsync();

        string? other = await bank.SendAsync(origin, _payment with { Amount = 7 }).InTimeAsync();

        // The id of an event that is a run already, or of a run in no queue, says that one is enough, whatever it contains.
        Assert.Equal(
            origin switch
            {
                Origin.BackgroundEvent => null,
                Origin.Job when defaults == 1 => null,
                Origin.Job or Origin.Enqueued => CatgaErrorCodes.Conflict,
                _ => ClusterErrors.IdReused(origin == Origin.Event ? $"{Paid.Name}#books" : Pay.Name).ToString(),
            },
            other);
        Assert.Equal(5, Assert.Single(await bank.ReadAmountsAsync()));
    }

    [Theory]
    [MemberData(nameof(All))]
    public async Task An_exception_changes_nothing_and_is_hidden_only_from_the_client_of_a_follower(
        SetUp setUp, Origin origin)
    {
        await using Bank bank = await Bank.StartAsync(defaults, setUp);
        bank.Script.Failure = new IOException("The vault is locked.");

        string? failure = await bank.SendAsync(origin, _payment).InTimeAsync();

        Assert.Equal(
            (origin, setUp) switch
            {
                (Origin.Forwarded, _) => "catga.handler_failed: The handler failed. See the leader's log for details.",
                (Origin.Client, _) or (Origin.Bus or Origin.Event, SetUp.DatabaseAlone) => "thrown IOException: The vault is locked.",
                _ when origin.IsRun() => "IOException: The vault is locked.",
                _ => "catga.handler_failed: IOException: The vault is locked.",
            },
            failure);
        Assert.Empty(await bank.ReadAmountsAsync());
    }

    [Theory]
    [InlineData(SetUp.DatabaseAlone, Origin.Job)]
    [InlineData(SetUp.ReplicatedStore, Origin.Bus)]
    public async Task The_error_also_names_the_cause_of_an_exception(SetUp setUp, Origin origin)
    {
        await using Bank bank = await Bank.StartAsync(defaults, setUp);
        bank.Script.Failure = new IOException("See the inner exception.", new TimeoutException("The vault is slow."));

        string? failure = await bank.SendAsync(origin, _payment).InTimeAsync();

        Assert.EndsWith(
            "IOException: See the inner exception. (TimeoutException: The vault is slow.)", failure, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Patient))]
    [Trait("Suite", "Full")]
    public async Task A_slow_handler_has_the_time_of_its_origin(SetUp setUp, Origin origin)
    {
        await using Bank bank = await Bank.StartAsync(defaults, setUp);
        bank.Script.WaitingRuns = 1;
        Task<string?> sending = bank.SendAsync(origin, _payment);
        await bank.Script.Begun.InTimeAsync();

        // That is longer than all retries of a follower take, and than the leader remembers an answer.
        await bank.LetPassAsync(TimeSpan.FromMinutes(4));
        bank.Script.LetEnd();

        Assert.Equal((null, 1), (await sending.InTimeAsync(), bank.Script.Runs));
        Assert.Equal(5, Assert.Single(await bank.ReadAmountsAsync()));
    }

    [Theory]
    [MemberData(nameof(Limited))]
    [Trait("Suite", "Full")]
    public async Task A_handler_that_takes_too_long_changes_nothing_and_the_error_names_the_limit(
        SetUp setUp, Origin origin)
    {
        await using Bank bank = await Bank.StartAsync(defaults, setUp);
        bank.Script.WaitingRuns = int.MaxValue;
        Task<string?> sending = bank.SendAsync(origin, _payment);
        await bank.Script.Begun.InTimeAsync();

        bank.Clock.Advance(origin == Origin.Forwarded ? Bank.ForwardingTimeout : Sending.OwnTime);
        string? failure = await sending.InTimeAsync();

        // A node of a cluster stops waiting at the same moment, and cannot know that nothing was committed.
        (string code, string limit) = (origin, setUp) switch
        {
            (_, SetUp.DatabaseAlone) or (Origin.Event, _) => (CatgaErrorCodes.TimedOut, "00:06:00"),
            (Origin.Forwarded, _) => (ClusterErrorCodes.OutcomeUnknown, "Cluster:Forwarding:Timeout"),
            (Origin.Import, _) => (ClusterErrorCodes.OutcomeUnknown, "the timeout of payments.csv"),
            _ => (ClusterErrorCodes.OutcomeUnknown, "the timeout of queue bank"),
        };
        Assert.StartsWith(code, failure, StringComparison.Ordinal);
        Assert.Contains(limit, failure, StringComparison.Ordinal);
        Assert.Empty(await bank.ReadAmountsAsync());
    }

    [Theory]
    [MemberData(nameof(InClusters))]
    public async Task The_next_leader_runs_what_a_former_one_has_not_committed(SetUp setUp, Origin origin)
    {
        await using Bank bank = await Bank.StartAsync(defaults, setUp);
        bank.Script.WaitingRuns = 1;
        Task<string?> sending = bank.SendAsync(origin, _payment);
        await bank.Script.Begun.InTimeAsync();

        bank.Cluster.Elect(bank.Cluster.Nodes[1]);

        Assert.Equal((null, 2), (await sending.InTimeAsync(), bank.Script.Runs));
        Assert.Equal(5, Assert.Single(await bank.ReadAmountsAsync()));
    }

    [Theory]
    [MemberData(nameof(OnFollowers))]
    public async Task The_next_leader_finds_the_answer_that_was_lost_with_a_former_one(SetUp setUp, Origin origin)
    {
        await using Bank bank = await Bank.StartAsync(defaults, setUp);
        bank.Cluster.KillLeaderBeforeReplyTo<Pay>();

        string? failure = await bank.SendAsync(origin, _payment).InTimeAsync();

        Assert.Equal((null, 1, 2), (failure, bank.Script.Runs, bank.Cluster.Nodes.Count));
        Assert.Equal(5, Assert.Single(await bank.ReadAmountsAsync()));
    }

    [Theory]
    [InlineData(Origin.Enqueued)]
    [InlineData(Origin.BackgroundEvent)]
    public async Task A_run_is_added_once_if_the_leader_dies_before_it_confirms_that(Origin origin)
    {
        await using Bank bank = await Bank.StartAsync(defaults, SetUp.ReplicatedStore);
        bank.Cluster.KillLeaderBeforeReplyTo<EnqueueRun>();

        Assert.Null(await bank.AddRunAsync(origin, _payment).InTimeAsync());

        Assert.Equal(2, bank.Cluster.Nodes.Count);
        IJobScheduler jobs = bank.Follower.GetRequiredService<IJobScheduler>();
        Assert.Single((await jobs.FindRunsAsync(new(), TestContext.Current.CancellationToken)).GetValueOrThrow());
    }

    private static TheoryData<SetUp, Origin> Cases(Func<SetUp, Origin, bool> applies) =>
    [
        .. from setUp in Enum.GetValues<SetUp>()
           from origin in Enum.GetValues<Origin>()
           where setUp != SetUp.DatabaseAlone || origin is not (Origin.Forwarded or Origin.BusOnLeader)
           where applies(setUp, origin)
           select new TheoryDataRow<SetUp, Origin>(setUp, origin),
    ];
}

public sealed class RecommendedCommands() : CommandContract(defaults: 2);

[Trait("Suite", "Full")]
public sealed class CommandsOfVersion1() : CommandContract(defaults: 1);
