using Catga.Cluster.Engines;
using Catga.Cluster.Leases;
using Catga.TestKit.Waiting;

namespace Catga.Cluster.Database.Tests.Leases;

/// <summary>
/// The guarantees of the election on every real store, with connections that fail at the worst moments.
/// </summary>
public abstract class LeaseContract
{
    private static readonly int Races = IterationCount.Of(10, benchmark: 30);

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Another_node_takes_over_after_one_lease_of_silence_and_not_earlier()
    {
        LeaseElectionTestCluster nodes = await StartAsync(2);
        Voter leader = await nodes.ElectAsync();
        Voter other = nodes.Voters.Single(voter => voter != leader);
        await nodes.PassAsync(Minute);
        Assert.NotNull(leader.Leadership);

        await nodes.PassAsync(LeaseElectionTestCluster.Lease - TimeSpan.FromSeconds(2), except: leader);
        Assert.Null(other.Leadership);
        await nodes.PassAsync(TimeSpan.FromSeconds(4), except: leader);

        Assert.NotNull(other.Leadership);
        Assert.Null(leader.Leadership);
        Assert.Equal(other.Name, other.Node.Status.LeaderNodeId);
    }

    [Fact]
    public async Task The_remaining_node_always_knows_a_leader()
    {
        LeaseElectionTestCluster nodes = await StartAsync(2);
        for (int round = 0; round < 10; round++)
        {
            Voter silent = await nodes.ElectAsync();
            Voter other = nodes.Voters.Single(voter => voter != silent);
            await nodes.PassAsync(TimeSpan.FromSeconds(round + 1));
            for (int second = 0; second < 2 * LeaseElectionTestCluster.Lease.TotalSeconds; second++)
            {
                await nodes.PassAsync(TimeSpan.FromSeconds(1), except: silent);
                Assert.NotNull(other.Node.Status.LeaderNodeId);
            }

            Assert.NotNull(other.Leadership);
        }
    }

    [Fact]
    public async Task A_renewal_that_arrives_after_its_sender_has_given_up_changes_nothing()
    {
        LeaseElectionTestCluster nodes = await StartAsync(2);
        Voter leader = await nodes.ElectAsync();
        TaskCompletionSource arrival = leader.Store.DelayNextChange();
        Task<(EngineLeadership, long)?> renewal = leader.Node.ProveAsync(needsVersion: true, TestToken);
        nodes.Clock.Advance(LeaseElectionTestCluster.Lease / 2);
        await Assert.ThrowsAsync<TimeoutException>(() => renewal);

        Voter next = await nodes.ElectAsync(except: leader);
        EngineLeadership before = next.Leadership!.Value;
        arrival.SetResult();

        Assert.False(await leader.Store.Delayed);
        await nodes.PassAsync(Minute);
        Assert.Equal(before, next.Leadership);
        Assert.Null(leader.Leadership);
    }

    [Fact]
    public async Task A_leader_stays_when_the_response_to_a_renewal_is_lost()
    {
        LeaseElectionTestCluster nodes = await StartAsync(2);
        Voter leader = await nodes.ElectAsync();
        EngineLeadership before = leader.Leadership!.Value;

        for (int loss = 0; loss < 5; loss++)
        {
            leader.Store.LoseNextAnswer();
            await nodes.PassAsync(LeaseElectionTestCluster.Lease);
        }

        Assert.Equal(before, leader.Leadership);
    }

    [Fact]
    public async Task One_node_leads_after_the_response_to_a_takeover_was_lost()
    {
        LeaseElectionTestCluster nodes = await StartAsync(2);
        foreach (Voter voter in nodes.Voters)
            voter.Store.LoseNextAnswer();
        Voter first = await nodes.ElectAsync();
        Voter other = nodes.Voters.Single(voter => voter != first);

        other.Store.LoseNextAnswer();
        await nodes.PassAsync(LeaseElectionTestCluster.Lease * 3, except: first);

        Assert.NotNull(other.Leadership);
        Assert.Null(first.Leadership);
    }

    [Fact]
    public async Task When_the_store_is_unreachable_for_a_minute_the_leader_steps_down_and_one_node_leads_afterwards()
    {
        LeaseElectionTestCluster nodes = await StartAsync(2);
        Voter leader = await nodes.ElectAsync();
        CancellationToken lost = leader.Leadership!.Value.Lost;

        foreach (Voter voter in nodes.Voters)
            voter.Store.IsAway = true;
        await nodes.PassAsync(Minute);
        Assert.True(lost.IsCancellationRequested);
        Assert.All(nodes.Voters, voter => Assert.Null(voter.Leadership));
        Assert.All(nodes.Voters, voter => Assert.Null(voter.Node.Status.LeaderNodeId));

        foreach (Voter voter in nodes.Voters)
            voter.Store.IsAway = false;
        await nodes.PassAsync(TimeSpan.FromSeconds(3));
        Assert.Single(nodes.Voters, voter => voter.Leadership is not null);
    }

    [Fact]
    public async Task Terms_rise_and_one_node_leads_when_the_store_loses_its_last_changes()
    {
        LeaseElectionTestCluster nodes = await StartAsync(2);
        Voter former = await nodes.ElectAsync();
        ILeaseStore copy = await OpenAsync();
        IReadOnlyList<LeaseRecord> old = await copy.ReadAsync(TestToken);
        Voter leader = await nodes.ElectAsync(except: former);
        long term = leader.Leadership!.Value.Term;

        // A stale copy replaces the server. The former leader runs again.
        foreach (LeaseRecord current in await copy.ReadAsync(TestToken))
        {
            Assert.True(await copy.TryChangeAsync(
                current, old.SingleOrDefault(record => record.Name == current.Name), TestToken));
        }

        await nodes.PassAsync(Minute);

        Voter last = Assert.Single(nodes.Voters, voter => voter.Leadership is not null);
        Assert.True(last.Leadership!.Value.Term > term);
        Assert.True(leader == last || leader.Leadership is null);
    }

    [Fact]
    public async Task No_two_nodes_lead_when_somebody_deletes_the_lease_of_the_leader()
    {
        LeaseElectionTestCluster nodes = await StartAsync(2);
        Voter leader = await nodes.ElectAsync();
        long term = leader.Leadership!.Value.Term;
        ILeaseStore other = await OpenAsync();
        LeaseRecord lease = (await other.ReadAsync(TestToken)).Single(record => record.Name == LeaseRecord.Leader);

        Assert.True(await other.TryChangeAsync(lease, next: null, TestToken));
        await nodes.PassAsync(TimeSpan.FromSeconds(3), except: leader);

        Assert.Null(await leader.Node.ProveAsync(needsVersion: true, TestToken));
        Assert.True((await nodes.ElectAsync()).Leadership!.Value.Term > term);
    }

    [Fact]
    public async Task An_idle_node_sends_at_most_one_statement_a_second()
    {
        LeaseElectionTestCluster nodes = await StartAsync(2);
        await nodes.ElectAsync();
        await nodes.PassAsync(TimeSpan.FromSeconds(2));
        int[] before = [.. nodes.Voters.Select(voter => voter.Store.Questions)];

        await nodes.PassAsync(Minute);

        Assert.All(
            nodes.Voters.Index(),
            each => Assert.InRange(each.Item.Store.Questions - before[each.Index], 1, Minute.TotalSeconds));
    }

    [Fact]
    public async Task Each_race_for_a_free_lease_has_one_winner()
    {
        LeaseElectionTestCluster nodes = await StartAsync(4);
        await nodes.PassAsync(TimeSpan.FromSeconds(2));
        for (int race = 0; race < Races; race++)
        {
            Voter leader = await nodes.ElectAsync();
            Assert.Null(await leader.Node.StepDownAsync(null, TestToken));
            nodes.Clock.Advance(TimeSpan.FromSeconds(1));

            await Task.WhenAll(nodes.Voters.Select(voter => Task.Run(voter.PollAsync)));

            Assert.True(nodes.Voters.Count(voter => voter.Leadership is not null) <= 1);
        }
    }

    [Fact]
    public async Task A_leader_chooses_its_successor()
    {
        LeaseElectionTestCluster nodes = await StartAsync(3);
        Voter leader = await nodes.ElectAsync();
        await nodes.PassAsync(TimeSpan.FromSeconds(2));
        Voter successor = nodes.Voters.Last(voter => voter != leader);

        Assert.NotNull(await leader.Node.StepDownAsync("nobody", TestToken));
        Assert.Null(await leader.Node.StepDownAsync(successor.Name, TestToken));

        Assert.Equal(successor, await nodes.ElectAsync());
    }

    [Fact]
    public async Task A_removed_node_does_not_rejoin_and_a_silent_one_does()
    {
        LeaseElectionTestCluster nodes = await StartAsync(3);
        Voter leader = await nodes.ElectAsync();
        Voter[] others = [.. nodes.Voters.Where(voter => voter != leader)];
        await nodes.PassAsync(TimeSpan.FromSeconds(2));

        Assert.True(await leader.Node.RemoveAsync(others[0].Name, TestToken));
        await nodes.PassAsync(Minute * 2, except: others[1]);
        Assert.Equal([leader.Name], leader.Node.Status.Members.Select(member => member.NodeId!));
        await nodes.PassAsync(Minute);

        Assert.Equal(
            [.. nodes.Voters.Where(voter => voter != others[0]).Select(voter => voter.Name)],
            leader.Node.Status.Members.Select(member => member.NodeId!));
    }

    /// <summary>Creates an empty store.</summary>
    protected abstract Task CreateAsync();

    /// <summary>Opens another connection to the store.</summary>
    private protected abstract Task<ILeaseStore> OpenAsync();

    private async Task<LeaseElectionTestCluster> StartAsync(int nodes)
    {
        await CreateAsync();
        List<ILeaseStore> stores = [];
        for (int node = 0; node < nodes; node++)
            stores.Add(await OpenAsync());
        return new LeaseElectionTestCluster([.. stores]);
    }
}
