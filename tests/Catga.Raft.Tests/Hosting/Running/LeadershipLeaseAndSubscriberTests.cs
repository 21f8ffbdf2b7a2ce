using System.Collections.Concurrent;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Runtime;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Running;

public sealed class LeadershipLeaseAndSubscriberTests
{
    [Fact]
    public async Task A_leadership_term_is_confirmed_by_a_quorum_and_its_token_is_the_term()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode leader = await cluster.LeaderAsync();

        RaftLeadership? leadership = await leader.Host.ConfirmLeadershipAsync(Deadline.Token);

        Assert.Equal(leader.Status.Raft!.Term, leadership?.Term);
        Assert.False(leadership!.Lost.IsCancellationRequested);
        Assert.Null(await cluster.Nodes.First(node => node != leader).Host.ConfirmLeadershipAsync(Deadline.Token));
    }

    [Fact]
    public async Task When_the_network_goes_silent_the_leadership_term_ends_with_the_lease_and_its_token_is_cancelled()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode leader = await cluster.LeaderAsync();
        RaftLeadership leadership = await Poll.UntilAsync(() => leader.Host.Leadership);

        cluster.InMemoryHub.Silence(leader.Endpoint);

        await Poll.UntilAsync(() => leader.Host.Leadership is null, cluster.Describe);
        await Poll.UntilAsync(() => leadership.Lost.IsCancellationRequested, cluster.Describe);
        Assert.Null(await leader.Host.ConfirmLeadershipAsync(Deadline.Token));
    }

    [Fact]
    public async Task The_old_leadership_term_has_ended_before_the_next_begins()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode former = await cluster.LeaderAsync();
        ConcurrentQueue<string> events = new();
        foreach (InProcessRaftNode node in cluster.Nodes)
            node.Host.OnLeadershipChanged(leadership => events.Enqueue($"{node.Name} {(leadership is null ? "ends" : "begins")}"));
        RaftLeadership leadership = await Poll.UntilAsync(() => former.Host.Leadership);

        cluster.InMemoryHub.Silence(former.Endpoint);
        await Poll.UntilAsync(
            () => cluster.Nodes.Any(node => node != former && node.Host.Leadership is not null), cluster.Describe);

        Assert.Null(former.Host.Leadership);
        await Poll.UntilAsync(() => EventsSinceSilence().Length >= 2, cluster.Describe);
        Assert.Equal($"{former.Name} ends", EventsSinceSilence()[0]);
        await Poll.UntilAsync(() => leadership.Lost.IsCancellationRequested, cluster.Describe);

        // A leader is visible shortly before its subscribers are notified, so the first event can be the start of its
        // term.
        string[] EventsSinceSilence() => [.. events.SkipWhile(one => one == $"{former.Name} begins")];
    }

    [Fact]
    public async Task A_subscriber_that_hangs_delays_no_other_and_misses_no_event()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode leader = await cluster.LeaderAsync();
        using ManualResetEventSlim gate = new();
        ConcurrentQueue<bool> slow = new();
        ConcurrentQueue<bool> quick = new();
        leader.Host.OnLeadershipChanged(leadership =>
        {
            gate.Wait(TimeSpan.FromSeconds(30));
            slow.Enqueue(leadership is not null);
        });
        leader.Host.OnLeadershipChanged(leadership => quick.Enqueue(leadership is not null));
        NodeId self = new(leader.Name);

        InProcessRaftNode other = cluster.Nodes.First(node => node != leader);
        Assert.Null(await leader.Host.TransferLeadershipAsync(new NodeId(other.Name), Deadline.Token));
        await Poll.UntilAsync(() => other.Host.Leadership is not null, cluster.Describe);
        Assert.Null(await other.Host.TransferLeadershipAsync(self, Deadline.Token));

        await Poll.UntilAsync(() => SinceLoss(quick).Length >= 2, cluster.Describe);
        Assert.Equal([false, true], SinceLoss(quick));
        Assert.Empty(slow);
        gate.Set();
        await Poll.UntilAsync(() => SinceLoss(slow).Length >= 2, cluster.Describe);
        Assert.Equal([false, true], SinceLoss(slow));

        // A leader is visible shortly before its subscribers are notified, so the first event can be the start of its
        // term.
        static bool[] SinceLoss(ConcurrentQueue<bool> events) => [.. events.SkipWhile(leads => leads)];
    }

    [Fact]
    public async Task A_subscriber_that_throws_is_logged_and_called_again()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode leader = await cluster.LeaderAsync();
        int calls = 0;
        cluster.Nodes.First(node => node != leader).Host.OnStatusChanged(_ =>
        {
            Interlocked.Increment(ref calls);
            throw new InvalidOperationException("A subscriber's mistake.");
        });

        // The status first shows the leader as disconnected, and then shows any other node as the leader.
        await leader.KillAsync();

        await Poll.UntilAsync(() => Volatile.Read(ref calls) >= 2, cluster.Describe);
        Assert.True(cluster.Log.Has("subscriber"));
    }

    [Fact]
    public async Task Status_subscribers_are_not_notified_when_only_the_log_grows()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode leader = await cluster.LeaderAsync();
        await Poll.UntilAsync(
            () => leader.Status.Members.All(member => member.IsConnected) && leader.Status.LeaderEndpoint is not null,
            cluster.Describe);

        // This runs another iteration of the node's loop, so the one with the last status change has finished.
        await leader.Host.TransferLeadershipAsync(new NodeId("nobody"), TestContext.Current.CancellationToken);
        ConcurrentQueue<RaftHostStatus> told = [];
        leader.Host.OnStatusChanged(told.Enqueue);

        ProposalOutcome.Applied last = await cluster.WriteAsync("first");
        for (int line = 0; line < 20; line++)
            last = await cluster.WriteAsync($"{line}");
        await leader.Host.TransferLeadershipAsync(target: null, TestContext.Current.CancellationToken);
        await Poll.UntilAsync(() => !told.IsEmpty, cluster.Describe);

        Assert.All(told, status => Assert.True(status.Raft!.LastIndex >= last.Index, cluster.Describe()));
    }

    [Fact]
    public void A_lease_renewed_after_its_expiry_was_observed_starts_a_new_leadership_term()
    {
        TimeSpan now = TimeSpan.FromSeconds(1);
        SubscriberNotifier<RaftLeadership?> nobody = new(keepsAll: true, Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance);
        LeadershipLease keeper = new(() => now, nobody, Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance);
        keeper.Renew(new Term(3), TimeSpan.FromSeconds(2));
        RaftLeadership first = keeper.Current!;
        keeper.Renew(new Term(3), TimeSpan.FromSeconds(3));
        Assert.Same(first, keeper.Current);

        now = TimeSpan.FromSeconds(3);
        Assert.Null(keeper.Current);
        keeper.Renew(new Term(3), TimeSpan.FromSeconds(4));

        Assert.NotNull(keeper.Current);
        Assert.NotSame(first, keeper.Current);
    }

    [Fact]
    public void A_lease_expires_during_a_pause_even_if_no_timer_has_fired()
    {
        TimeSpan now = TimeSpan.FromSeconds(1);
        SubscriberNotifier<RaftLeadership?> nobody = new(keepsAll: true, Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance);
        LeadershipLease keeper = new(() => now, nobody, Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance);
        keeper.Renew(new Term(3), TimeSpan.FromSeconds(2));
        RaftLeadership first = keeper.Current!;

        now = TimeSpan.FromHours(1);
        keeper.Renew(new Term(3), TimeSpan.FromHours(2));

        Assert.NotSame(first, keeper.Current);
    }
}
