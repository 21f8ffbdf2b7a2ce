using Catga.Cluster.Engines;
using Catga.Cluster.Tests.Fakes;
using Catga.Raft;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Membership;

/// <summary>Membership changes that could lose the majority because a member does not respond.</summary>
public sealed class MembershipQuorumCheckTests
{
    private const string Third = "http://node2:5000";

    [Fact]
    public async Task A_change_succeeds_although_a_member_responds_late()
    {
        await using NodeWithFakeRaft node = Lead();
        node.Host.ChangingMembers = () => RefusalReason.WouldLoseQuorum;
        Task<CatgaError?> change = RemoveThirdAsync(node);
        await Poll.UntilAsync("the change waits for the late answer", () => node.Clock.ActiveTimers == 1);

        node.Host.ChangingMembers = () => null;
        node.Clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Null(await change.InTimeAsync());
    }

    [Fact]
    public async Task The_error_for_a_rejected_change_names_the_member_that_does_not_respond()
    {
        await using NodeWithFakeRaft node = Lead();
        node.Host.ChangingMembers = () => RefusalReason.WouldLoseQuorum;
        Task<CatgaError?> change = RemoveThirdAsync(node);
        await Poll.UntilAsync("the change waits for the late answer", () => node.Clock.ActiveTimers == 1);

        node.Host.HasMembers(
            node.Host.Status.Members.Select(member => member with { IsConnected = member.Node?.Value != "node1:5000" }));
        node.Clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Contains("These members are not responding: http://node1:5000.", (await change.InTimeAsync())?.Message);
    }

    private static NodeWithFakeRaft Lead()
    {
        NodeWithFakeRaft node = new();
        node.Host.HasMembers(
            FakeRaftHost.MemberAt(FakeRaftHost.Here), FakeRaftHost.MemberAt(FakeRaftHost.There), FakeRaftHost.MemberAt(Third));
        node.Host.Leads(term: 4);
        return node;
    }

    private static Task<CatgaError?> RemoveThirdAsync(NodeWithFakeRaft node) => node.Services.GetRequiredService<IClusterEngine>()
        .ChangeMemberAsync(MemberChange.Remove, "node2:5000", CancellationToken.None).AsTask();
}
