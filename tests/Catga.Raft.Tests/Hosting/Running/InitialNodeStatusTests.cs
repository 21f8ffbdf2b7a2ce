using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Runtime;

namespace Catga.Raft.Tests.Hosting.Running;

public sealed class InitialNodeStatusTests
{
    // A broadcast goes to all members with another name, so the node would otherwise send it to its own address.
    [Fact]
    public void Before_its_first_loop_iteration_a_node_lists_itself_by_name_among_the_members()
    {
        RaftHostOptions options = new() { NodeId = "own", LocalEndpoint = new Uri("http://localhost:5001") };
        options.Members.Add(new Uri("http://localhost:5002"));

        RaftHostStatus status = StatusPublisher.InitialStatus(options);

        Assert.Equal(["own", null], status.Members.Select(member => member.Node?.Value));
    }
}
