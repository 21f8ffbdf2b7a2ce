using Catga.Cluster.Membership;
using Catga.TestKit.Network;

namespace Catga.Cluster.Tests.Membership;

public sealed class DnsMemberDiscoveryTests
{
    private const string Service = "_http._tcp.shop.default.svc.cluster.local";

    [Fact]
    public async Task The_records_of_a_dns_service_are_the_addresses_of_the_members()
    {
        using FakeSrvDnsServer server = FakeSrvDnsServer.Start();
        DnsMembers source = new(server.Resolver, Service, "https");
        server.Publish([5001, 50002]);

        Assert.Equal(
            ["https://localhost:5001", "https://localhost:50002"],
            await source.GetMembersAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_dns_server_that_fails_gives_no_list()
    {
        using FakeSrvDnsServer server = FakeSrvDnsServer.Start();
        DnsMembers source = new(server.Resolver, Service, "http");

        InvalidOperationException failure = await Assert.ThrowsAsync<InvalidOperationException>(
            async () => await source.GetMembersAsync(TestContext.Current.CancellationToken));

        Assert.StartsWith($"The DNS query for {Service} failed: ", failure.Message);
    }
}
