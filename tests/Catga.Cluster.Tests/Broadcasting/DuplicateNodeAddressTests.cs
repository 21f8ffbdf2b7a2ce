using Catga.Cluster.Broadcasting;
using Catga.Cluster.Forwarding.Sending;
using Catga.Cluster.Tests.Fakes;
using Microsoft.Extensions.DependencyInjection;
using NSubstitute;

namespace Catga.Cluster.Tests.Broadcasting;

public sealed class DuplicateNodeAddressTests
{
    [Fact]
    public async Task A_node_refuses_a_message_for_another_node_and_the_sender_names_the_shared_address()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync();
        string[] names = [nodes.Leader.Services.GetRequiredService<IClusterCoordinator>().NodeId, "other"];
        ClusterMember[] members = [.. names.Select(name => new ClusterMember(name, nodes.LeaderEndpoint, MemberRole.Voter, true))];
        IClusterCoordinator view = Substitute.For<IClusterCoordinator>();
        view.Members.Returns(members);
        NodeSender sender = ActivatorUtilities.CreateInstance<NodeSender>(nodes.Follower.Services, view);
        ClusterMessenger messenger = ActivatorUtilities.CreateInstance<ClusterMessenger>(nodes.Follower.Services, view, sender);

        IReadOnlyList<NodeAnswer<string>> answers = await messenger.SendToAllAsync(new Knock(Guid.NewGuid()), TestContext.Current.CancellationToken);

        Assert.Equal([MessageOutcome.Executed, MessageOutcome.NotExecuted], answers.Select(answer => answer.Outcome));
        Assert.Single(nodes.Leader.CallLog.Lines);
        Assert.Contains(nodes.LeaderEndpoint, Assert.Single(nodes.Follower.Log.Lines, line => line.Contains("CATGA7421")));
    }
}
