using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Format;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Running;

public sealed class ProposalOutcomeTests
{
    [Fact]
    public async Task A_follower_rejects_a_proposal_and_reports_the_leader_and_its_term()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode leader = await cluster.LeaderAsync();
        InProcessRaftNode follower = cluster.Nodes.First(node => node != leader);
        await Poll.UntilAsync(() => follower.Status.LeaderEndpoint is not null, cluster.Describe);

        ProposalOutcome outcome = await follower.ProposeAsync("one");

        Refusal refusal = Assert.IsType<ProposalOutcome.Refused>(outcome).Refusal;
        Assert.Equal(RefusalReason.NotLeader, refusal.Reason);
        Assert.Equal(new NodeId(leader.Name), refusal.Leader);
        Assert.Equal(leader.Status.Raft!.Term, refusal.Term);
    }

    [Fact]
    public async Task An_isolated_leader_reports_an_unknown_outcome_and_then_rejects_commands()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode leader = await cluster.LeaderAsync();
        cluster.InMemoryHub.Silence(leader.Endpoint);

        ProposalOutcome outcome = await leader.ProposeAsync("one");

        Assert.True(outcome is ProposalOutcome.Unknown or ProposalOutcome.Applied, outcome.ToString());
        await Poll.UntilAsync(() => leader.Status.Raft!.Role != RaftRole.Leader, cluster.Describe);
        outcome = await leader.ProposeAsync("two");
        Assert.IsType<ProposalOutcome.Refused>(outcome);
    }

    [Fact]
    public async Task A_command_that_another_leader_overwrote_is_reported_as_unknown_and_never_applied()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode former = await cluster.LeaderAsync();
        await cluster.WriteAsync("one");
        cluster.InMemoryHub.Silence(former.Endpoint);
        await Poll.UntilAsync(() => former.Host.Leadership is null, cluster.Describe);

        ProposalOutcome lost = await former.ProposeAsync("lost");
        await Poll.UntilAsync(
            () => cluster.Nodes.Any(node => node != former && node.Host.Leadership is not null), cluster.Describe);
        await cluster.WriteAsync("two");
        cluster.InMemoryHub.EndSilence(former.Endpoint);

        await cluster.HaveAsync("one", "two");
        Assert.IsNotType<ProposalOutcome.Applied>(lost);
    }

    [Fact]
    public async Task A_former_leader_resolves_an_unknown_outcome_when_it_reconnects()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode former = await cluster.LeaderAsync();
        await cluster.WriteAsync("one");
        cluster.InMemoryHub.Silence(former.Endpoint);
        ProposalOutcome outcome = await former.ProposeAsync("lost");
        Task<ProposalOutcome>? decision = Assert.IsType<ProposalOutcome.Unknown>(outcome).Decision;
        await Poll.UntilAsync(
            () => cluster.Nodes.Any(node => node != former && node.Host.Leadership is not null), cluster.Describe);
        Assert.False(decision!.IsCompleted);

        cluster.InMemoryHub.EndSilence(former.Endpoint);

        Assert.IsType<ProposalOutcome.Refused>(await decision.WaitAsync(Deadline.Token));
    }

    [Fact]
    public async Task A_proposal_that_is_canceled_while_it_waits_has_an_unknown_outcome()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(members: "a");
        InProcessRaftNode only = await cluster.LeaderAsync();
        only.State.Gate.Reset();
        using CancellationTokenSource cancellation = new();
        Task<ProposalOutcome> waiting = only.ProposeAsync("wait", cancellation.Token).AsTask();
        await Poll.UntilAsync(() => only.Status.Raft!.CommitIndex.Value >= 2, cluster.Describe);

        await cancellation.CancelAsync();

        Assert.IsType<ProposalOutcome.Unknown>(await waiting);
        only.State.Gate.Set();
        await cluster.HaveAsync("wait");
    }

    [Fact]
    public async Task A_proposal_with_an_already_canceled_token_has_no_effect()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(members: "a");
        InProcessRaftNode only = await cluster.LeaderAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            async () => await only.ProposeAsync("one", new CancellationToken(canceled: true)));

        await only.ProposeAsync("two");
        Assert.Equal(["two"], only.State.Lines);
    }

    [Fact]
    public async Task A_pending_proposal_has_an_unknown_outcome_when_the_node_stops()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode leader = await cluster.LeaderAsync();
        cluster.InMemoryHub.Silence(leader.Endpoint);
        LogIndex last = leader.Status.Raft!.LastIndex;
        Task<ProposalOutcome> waiting = leader.ProposeAsync("one").AsTask();
        await Poll.UntilAsync(() => leader.Status.Raft!.LastIndex > last, cluster.Describe);

        await leader.KillAsync();

        Assert.IsType<ProposalOutcome.Unknown>(await waiting);
    }

    [Fact]
    public async Task Proposals_above_the_pending_limit_are_rejected_as_busy()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(options => options.MaxPendingProposals = 3, "a");
        InProcessRaftNode only = await cluster.LeaderAsync();
        only.State.Gate.Reset();
        Task<ProposalOutcome>[] waiting = [.. Enumerable.Range(0, 3).Select(_ => only.ProposeAsync("wait").AsTask())];

        ProposalOutcome outcome = await only.ProposeAsync("one");

        Assert.Equal(RefusalReason.Busy, Assert.IsType<ProposalOutcome.Refused>(outcome).Refusal.Reason);
        only.State.Gate.Set();
        Assert.All(await Task.WhenAll(waiting), one => Assert.IsType<ProposalOutcome.Applied>(one));
        Assert.IsType<ProposalOutcome.Applied>(await only.ProposeAsync("two"));
    }

    [Fact]
    public async Task A_command_that_is_too_large_is_rejected()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(options => options.MaxCommandBytes = 10, "a");
        InProcessRaftNode only = await cluster.LeaderAsync();

        ProposalOutcome outcome = await only.ProposeAsync("eleven bytes");

        Assert.Equal(RefusalReason.TooLarge, Assert.IsType<ProposalOutcome.Refused>(outcome).Refusal.Reason);
    }

    [Fact]
    public async Task A_node_without_a_cluster_rejects_requests()
    {
        await using InProcessRaftCluster cluster = InProcessRaftCluster.Of("a", "b");
        await cluster["a"].StartAsync();

        ProposalOutcome outcome = await cluster["a"].ProposeAsync("one");

        Assert.Equal(RefusalReason.NoCluster, Assert.IsType<ProposalOutcome.Refused>(outcome).Refusal.Reason);
        Assert.Equal(ClusterPhase.Forming, cluster["a"].Status.Phase);
    }

    [Fact]
    public async Task Concurrent_proposals_are_each_applied_once()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode leader = await cluster.LeaderAsync();

        ProposalOutcome[] outcomes =
            await Task.WhenAll(Enumerable.Range(0, 2000).Select(number => leader.ProposeAsync($"{number}").AsTask()));

        Assert.All(outcomes, outcome => Assert.IsType<ProposalOutcome.Applied>(outcome));
        Assert.Equal(2000, leader.State.Lines.Distinct().Count());
        Assert.Equal(2000, leader.State.Lines.Count);
    }
}
