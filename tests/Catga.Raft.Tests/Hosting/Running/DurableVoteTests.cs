using System.Collections.Concurrent;
using Catga.Raft.Tests.Hosting.Fakes;

namespace Catga.Raft.Tests.Hosting.Running;

/// <summary>A node that forgets its vote in a crash can vote twice in one term (Raft §5.2).</summary>
public sealed class DurableVoteTests
{
    [Fact]
    public async Task A_node_flushes_its_vote_before_it_sends_a_vote_or_a_vote_request()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        await cluster.WriteAsync("before");
        await cluster.HaveAsync("before");
        InProcessRaftNode leader = await cluster.LeaderAsync();
        cluster.Clock.Pause();
        await leader.KillAsync();
        InProcessRaftNode[] nodes = [.. cluster.Nodes.Where(node => node != leader)];
        ConcurrentQueue<(RaftMessage Message, bool IsFlushed)> sent = [];
        cluster.InMemoryHub.Loses = (to, message) =>
        {
            // Two nodes run, so a message to one of them comes from the other one.
            if (message is VoteRequest or VoteReply { Granted: true }
                && Array.Exists(nodes, node => node.Name == to.Node.Value))
            {
                (Term term, MemberId? votedFor) = nodes.Single(node => node.Name != to.Node.Value).Disk.FlushedVote;
                sent.Enqueue((message, term > message.Term || (term == message.Term && votedFor is not null)));
            }

            return false;
        };

        cluster.Clock.Resume();
        await cluster.WriteAsync("after");

        Assert.Contains(sent, each => each.Message is VoteRequest);
        Assert.Contains(sent, each => each.Message is VoteReply);
        Assert.DoesNotContain(sent, each => !each.IsFlushed);
    }
}
