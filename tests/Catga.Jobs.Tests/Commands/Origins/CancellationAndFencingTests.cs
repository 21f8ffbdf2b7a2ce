using Catga.Cluster;
using Catga.Jobs.Tests.Commands.Applications;
using Catga.TestKit.Waiting;

namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>What happens when a command is canceled, or its sender has lost the right to write.</summary>
[Collection<SharedBanks>]
public sealed class CancellationAndFencingTests(BankFixture banks)
{
    [Theory]
    [OriginTestCases(Rule.Cancellation, Where = nameof(CanBeCanceled))]
    public async Task A_canceled_command_changes_nothing_unless_it_was_already_sent_to_another_node(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await banks.OpenAsync(setUp, origin, Rule.Cancellation);
        using CancellationTokenSource caller = new();
        cell.Order = new() { Cancellation = caller.Token };
        Task<FirstAttemptOutcome> sending = await cell.BeginAsync();
        bool continues = cell.Expected switch
        {
            "Cancels the handler" or "StopRunAsync" or "CancelTimerAsync" => false,
            "Only stops waiting" or "None: the command continues" => true,
            "Cancels it without a cluster" => setUp != SetUp.DatabaseAlone,
            _ => throw cell.Unchecked(),
        };

        await (origin.IsRun() ? cell.StopAsync() : caller.CancelAsync());
        if (origin.IsRun())
            await cell.Bank.LetPassAsync(TimeSpan.FromSeconds(2));
        FirstAttemptOutcome outcome = await sending;

        Assert.True(origin.IsRun() ? outcome.Run?.State == JobRunState.Cancelled : outcome.Failure == "canceled", $"{outcome}");
        if (continues)
        {
            cell.Account.LetEnd();
            await Poll.UntilAsync(
                "the commit", async () => cell.Account.Canceled.IsCompleted || await cell.ReadAmountsAsync() is [_]);
        }
        else
        {
            await cell.Account.Canceled.InTimeAsync();
        }

        Assert.Equal(continues ? [5] : [], await cell.ReadAmountsAsync());
    }

    [Theory]
    [OriginTestCases(Rule.FormerOwner, Where = nameof(HasCluster))]
    public async Task A_former_owner_of_a_key_cannot_write_through_a_command(SetUp setUp, MessageOrigin origin)
    {
        await using OriginTestCase cell = await banks.OpenAsync(setUp, origin, Rule.FormerOwner);
        TestCluster cluster = cell.Bank.Cluster;
        string key = $"sender of {cell.Account.Name}";
        KeyClaim claim = await cell.ClaimAsync(origin == MessageOrigin.DirectSend ? cluster.Leader : cluster.Nodes[^1], key);
        FirstAttemptOutcome asOwner = await cell.SendAsync(new() { Claim = claim });

        await cell.ClaimAsync(cluster.Nodes[1], key);
        FirstAttemptOutcome asFormerOwner = await cell.SendAsync(new() { Claim = claim, Amount = 7 });

        Assert.Equal((null, cell.Expected), (asOwner.Failure, asFormerOwner.Code));
        Assert.Equal(5, Assert.Single(await cell.ReadAmountsAsync()));
    }

    // SQLite has one writer, so the transaction of the waiting handler would block the call that stops its run.
    private static bool CanBeCanceled(SetUp setUp, MessageOrigin origin) => !origin.IsRun() || setUp == SetUp.ReplicatedStore;

    private static bool HasCluster(SetUp setUp, MessageOrigin _) => setUp != SetUp.DatabaseAlone;
}
