using Catga.Cluster.Leadership;
using Catga.Cluster.Tests.Fakes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Catga.Cluster.Tests.Leadership;

public sealed class ShutdownAfterFailedHandOverTests
{
    [Fact]
    public async Task A_leader_stops_although_its_engine_throws_during_the_hand_over()
    {
        await using NodeWithFakeRaft node = new();
        node.Host.HasMembers(FakeRaftHost.MemberAt(FakeRaftHost.Here), FakeRaftHost.MemberAt(FakeRaftHost.There));
        node.Host.Leads(term: 3);
        node.Host.Transferring = () => throw new IOException("The other node has gone.");

        await new HandOverOnStop(node.Coordinator, NullLogger<HandOverOnStop>.Instance, keys: [])
            .StoppingAsync(TestContext.Current.CancellationToken);

        Assert.Equal(1, node.Host.Transfers);
    }
}
