using Catga.Cluster.Membership;
using Catga.Cluster.Tests.Fakes;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.Cluster.Tests.Membership;

/// <summary>The membership changes that the leader makes automatically, in virtual time.</summary>
public sealed class AutomaticMembershipChangeTests
{
    private const string Third = "http://node2:5000";
    private static readonly TimeSpan Interval = new MembershipOptions().CheckInterval;

    [Fact]
    public async Task A_member_that_is_no_longer_listed_is_removed_after_a_minute_of_silence()
    {
        FakeSource source = new() { Members = [FakeRaftHost.Here, FakeRaftHost.There] };
        await using NodeWithFakeRaft node = new(services => services.AddSingleton<IMemberSource>(source));
        MembershipTask task = await LeadAsync(node);

        Disconnect(node, Third);
        await PassAsync(node, TimeSpan.FromMinutes(1) - Interval);
        Assert.Empty(node.Host.MemberChanges);
        await PassAsync(node, 2 * Interval);

        await Poll.UntilAsync("the removal", () => node.Host.MemberChanges.Contains("remove node2:5000"));
        await task.StopAsync(CancellationToken.None);
    }

    /// <summary>Like a pod that waits to be scheduled: DNS does not list it, but it belongs to the cluster.</summary>
    [Fact]
    public async Task A_configured_member_that_dns_does_not_list_stays_a_member_and_an_added_one_is_removed()
    {
        const string Added = "http://localhost:5003";
        using FakeSrvDnsServer dns = FakeSrvDnsServer.Start();
        dns.Publish([5000, 5001]);
        await using NodeWithFakeRaft node = new(services => services
            .AddSingleton(dns.Resolver)
            .PostConfigure<RaftClusterConfiguration>(settings =>
            {
                settings.Members = ["http://localhost:5001", "http://localhost:5002"];
                settings.Membership.DnsService = "_http._tcp.shop.test";
            }));
        MembershipTask task = await LeadAsync(
            node, "http://localhost:5000", "http://localhost:5001", "http://localhost:5002", Added);

        Disconnect(node, "http://localhost:5002");
        Disconnect(node, Added);
        await PassAsync(node, TimeSpan.FromMinutes(2));

        await Poll.UntilAsync("a removal", () => !node.Host.MemberChanges.IsEmpty);
        Assert.Equal(["remove localhost:5003"], node.Host.MemberChanges.Distinct());
        await task.StopAsync(CancellationToken.None);
    }

    [Fact]
    public async Task A_list_that_cannot_be_read_changes_nothing_and_is_reported_once()
    {
        FakeSource source = new() { Members = ["http://node9:5000"] };
        await using NodeWithFakeRaft node = new(services => services.AddSingleton<IMemberSource>(source));
        MembershipTask task = await LeadAsync(node);
        Disconnect(node, Third);
        await PassAsync(node, 4 * Interval);

        source.Members = null;
        await PassAsync(node, TimeSpan.FromMinutes(2));

        Assert.Empty(node.Host.MemberChanges);
        Assert.Single(node.Log.Lines, line => line.Contains("It contains none of the current members"));
        Assert.Single(node.Log.Lines, line => line.Contains("The list is not available."));
        await task.StopAsync(CancellationToken.None);
    }

    [Fact]
    public async Task A_silent_member_loses_its_vote_only_if_the_application_enables_that()
    {
        await using NodeWithFakeRaft plain = new();
        Assert.Null((await LeadAsync(plain)).ExecuteTask);

        await using NodeWithFakeRaft node = new(services => services.PostConfigure<RaftClusterConfiguration>(settings =>
        {
            settings.Membership.DemoteAfter = TimeSpan.FromSeconds(20);
            settings.Membership.MinVoters = 2;
        }));
        MembershipTask task = await LeadAsync(node);
        Disconnect(node, Third);
        await PassAsync(node, TimeSpan.FromSeconds(15));
        Assert.Empty(node.Host.MemberChanges);
        await PassAsync(node, TimeSpan.FromSeconds(10));

        await Poll.UntilAsync("the demotion", () => node.Host.MemberChanges.Contains("demote node2:5000"));
        await task.StopAsync(CancellationToken.None);
    }

    private static Task<MembershipTask> LeadAsync(NodeWithFakeRaft node) =>
        LeadAsync(node, FakeRaftHost.Here, FakeRaftHost.There, Third);

    private static async Task<MembershipTask> LeadAsync(NodeWithFakeRaft node, params string[] members)
    {
        node.Host.HasMembers(members.Select(FakeRaftHost.MemberAt));
        MembershipTask task = node.Services.GetServices<IHostedService>().OfType<MembershipTask>().Single();
        await task.StartAsync(CancellationToken.None);
        node.Host.Leads(term: 4);
        return task;
    }

    private static void Disconnect(NodeWithFakeRaft node, string endpoint) => node.Host.HasMembers(
        node.Host.Status.Members.Select(member =>
            member.Endpoint == new Uri(endpoint) ? member with { IsConnected = false } : member).ToArray());

    /// <summary>Lets time pass in steps. The task checks the members in each of them.</summary>
    private static async Task PassAsync(NodeWithFakeRaft node, TimeSpan duration)
    {
        for (TimeSpan passed = TimeSpan.Zero; passed < duration; passed += Interval)
        {
            await Poll.UntilAsync("the next check", () => node.Clock.ActiveTimers == 1);
            node.Clock.Advance(Interval);
        }

        await Poll.UntilAsync("the last check", () => node.Clock.ActiveTimers == 1);
    }

    private sealed class FakeSource : IMemberSource
    {
        internal string[]? Members { get; set; }

        public ValueTask<IReadOnlyList<string>> GetMembersAsync(CancellationToken cancellationToken) =>
            new(Members ?? throw new InvalidOperationException("The list is not available."));
    }
}
