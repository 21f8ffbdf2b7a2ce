using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Receiving;
using Catga.TestKit.Clocks;

namespace Catga.Cluster.Tests.Forwarding;

public sealed class CommandDeduplicationCacheTests
{
    private const int Term = 5;
    private readonly FakeTimeProvider _clock = new();

    [Fact]
    public void A_repeated_command_joins_the_running_one()
    {
        ResponseCache answers = Answers();
        ForwardedCommand command = Command();

        Assert.True(TryBegin(answers, command, out CachedResponse? first));
        Assert.False(TryBegin(answers, command with { Age = TimeSpan.FromSeconds(1) }, out CachedResponse? second));

        Assert.Same(first, second);
    }

    [Fact]
    public void The_same_id_from_another_caller_or_for_another_message_is_a_different_command()
    {
        ResponseCache answers = Answers();
        ForwardedCommand anonymous = Command();
        ForwardedCommand ofAnn = anonymous with { Caller = "ann" };
        Run(answers, anonymous);
        Run(answers, ofAnn);

        Assert.True(TryBegin(answers, ofAnn with { Caller = "bob" }, out _));
        Assert.True(TryBegin(answers, ofAnn with { Message = "n" }, out _));
        Assert.False(TryBegin(answers, ofAnn, out _));
        Assert.False(TryBegin(answers, anonymous, out _));
    }

    [Fact]
    public void An_id_is_treated_as_new_after_its_window_expires()
    {
        ResponseCache answers = Answers();
        ForwardedCommand command = Command();
        Run(answers, command);

        _clock.Advance(TimeSpan.FromMinutes(3));

        Assert.True(TryBegin(answers, command, out _));
    }

    [Fact]
    public void A_repeat_that_may_have_started_under_another_leader_is_not_started()
    {
        Assert.False(TryBegin(Answers(), Command() with { BegunTerm = Term - 1 }, out CachedResponse? record));
        Assert.Null(record);
    }

    [Fact]
    public void A_repeat_from_another_term_is_started_if_the_store_knows_whether_it_has_run() => Assert.True(
        TryBegin(Answers(), Command() with { BegunTerm = Term - 1, RecordedSince = 7 }, out _));

    [Fact]
    public void A_repeat_that_is_known_not_to_have_started_in_this_term_is_started() =>
        Assert.True(TryBegin(Answers(), Command() with { BegunTerm = Term }, out _));

    [Fact]
    public void A_repeat_whose_record_may_have_been_evicted_is_not_started_again()
    {
        ResponseCache answers = Answers(capacity: 1);
        ForwardedCommand command = Command();
        Run(answers, command);
        Run(answers, Command());
        _clock.Advance(TimeSpan.FromSeconds(1));

        Assert.False(TryBegin(answers, 
            command with { BegunTerm = Term, Age = TimeSpan.FromSeconds(1) }, out CachedResponse? record));

        Assert.Null(record);
    }

    [Fact]
    public void The_oldest_responses_are_evicted_when_their_total_size_exceeds_the_limit()
    {
        ResponseCache answers = Answers(bytes: 1500);
        ForwardedCommand first = Command();
        ForwardedCommand second = Command();
        Run(answers, first, new byte[1000]);
        Run(answers, second, new byte[1000]);

        Assert.True(TryBegin(answers, first, out _));
        Assert.False(TryBegin(answers, second, out _));
    }

    [Fact]
    public async Task A_command_that_was_rejected_before_it_started_can_start_later()
    {
        ResponseCache answers = Answers();
        ForwardedCommand command = Command();
        Assert.True(TryBegin(answers, command, out CachedResponse? refused));
        Assert.False(TryBegin(answers, command, out CachedResponse? joined));

        answers.Complete(refused!, ForwardedCommandResponse.NotExecuted(ClusterErrors.NotLeader(null)), ReplyRetention.None);

        Assert.Equal(ForwardedOutcome.NotExecuted, (await joined!.Answer).Outcome);
        Assert.True(TryBegin(answers, command, out _));
    }

    [Fact]
    public async Task Late_attempts_of_a_send_get_its_transient_failure_even_after_a_later_send_runs()
    {
        ResponseCache answers = Answers();
        ForwardedCommand first = Command() with { SendId = Guid.NewGuid() };
        ForwardedCommand joined = first with { SendId = Guid.NewGuid() };
        ForwardedCommandResponse failure = new() { Outcome = ForwardedOutcome.Failed, Error = CatgaError.Unavailable("Offline.") };
        Assert.True(TryBegin(answers, first, out CachedResponse? running));
        Assert.False(TryBegin(answers, joined, out _));

        answers.Complete(running!, failure, ReplyRetention.ForSends);

        Assert.True(TryBegin(answers, first with { SendId = Guid.NewGuid() }, out CachedResponse? later));
        answers.Complete(later!, new() { Outcome = ForwardedOutcome.Succeeded }, ReplyRetention.ForCommand);
        foreach (ForwardedCommand lateAttempt in (ForwardedCommand[])[first, first with { BegunTerm = Term }, joined])
        {
            Assert.False(TryBegin(answers, lateAttempt, out CachedResponse? record));
            Assert.Same(failure, await record!.Answer);
        }
    }

    [Fact]
    public void A_running_command_is_never_evicted()
    {
        ResponseCache answers = Answers(capacity: 1);
        ForwardedCommand running = Command();
        Assert.True(TryBegin(answers, running, out _));
        Run(answers, Command());
        Run(answers, Command());

        Assert.False(TryBegin(answers, running, out CachedResponse? joined));
        Assert.NotNull(joined);
    }

    private ResponseCache Answers(int capacity = 100, long bytes = 1 << 20) => new(
        Term,
        new ForwardingOptions
        {
            ReplyWindow = TimeSpan.FromMinutes(2), MaxRecordedReplies = capacity, MaxRecordedBytes = bytes,
        },
        _clock);

    private static void Run(ResponseCache answers, ForwardedCommand command, byte[]? value = null)
    {
        Assert.True(TryBegin(answers, command, out CachedResponse? begun));
        answers.Complete(begun!, new() { Outcome = ForwardedOutcome.Succeeded, Value = value ?? [] }, ReplyRetention.ForCommand);
    }

    private static bool TryBegin(ResponseCache answers, ForwardedCommand command, out CachedResponse? record) =>
        answers.TryBegin(
            command, new(command.Message, command.CommandId) { Caller = command.Caller }, out record);

    private static ForwardedCommand Command() => new()
    {
        CommandId = Guid.NewGuid(), Message = "m", Body = "{}"u8.ToArray(), Timeout = TimeSpan.FromSeconds(1),
    };
}
