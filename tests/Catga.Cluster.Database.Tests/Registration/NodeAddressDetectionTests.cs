using System.Net;
using Catga.Cluster.Addresses;
using Microsoft.Extensions.Configuration;

namespace Catga.Cluster.Database.Tests.Registration;

public sealed class NodeAddressDetectionTests
{
    private static readonly IPAddress Own = IPAddress.Parse("10.0.0.7");
    private static readonly IPAddress Second = IPAddress.Parse("172.17.0.1");

    [Theory]
    [InlineData("urls", "http://localhost:5001", "http://localhost:5001")]
    [InlineData("urls", "https://node1:443;http://node1:80", "https://node1:443")]
    [InlineData("urls", "http://*:8080", "http://10.0.0.7:8080")]
    [InlineData("urls", "http://[::]:8080", "http://10.0.0.7:8080")]
    [InlineData("http_ports", "8080", "http://10.0.0.7:8080")]
    [InlineData("Kestrel:Endpoints:Http:Url", "http://*:7000", "http://10.0.0.7:7000")]
    [InlineData("other", "", "http://localhost:5000")]
    public void The_node_address_is_the_one_that_the_server_listens_on(string setting, string value, string expected) =>
        Assert.Equal((expected, null), NodeAddressDetector.Find(Settings(setting, value), [Own]));

    [Theory]
    [InlineData("127.0.0.1 169.254.172.2 10.0.0.7 fd00::7 fe80::1", "10.0.0.7")]
    [InlineData("fe80::1 fd00::7", "fd00::7")]
    [InlineData("169.254.172.2 fd00::7", "169.254.172.2")]
    public void A_link_local_address_is_used_only_if_there_is_no_other_of_its_family(string addresses, string expected) =>
        Assert.Equal([IPAddress.Parse(expected)], NodeAddressDetector.Choose(addresses.Split(' ').Select(IPAddress.Parse)));

    [Theory]
    [InlineData("false", "http://web:81")]
    [InlineData("true", "http://urls:80")]
    public void Kestrel_endpoints_take_precedence_except_one_for_gRPC(string prefersUrls, string expected)
    {
        IConfiguration settings = new ConfigurationBuilder().AddCommandLine(
        [
            "urls=http://urls:80", $"preferHostingUrls={prefersUrls}", "Kestrel:Endpoints:Web:Url=http://web:81",
            "Kestrel:Endpoints:Grpc:Url=http://grpc:82", "Kestrel:Endpoints:Grpc:Protocols=Http2",
        ]).Build();

        Assert.Equal((expected, null), NodeAddressDetector.Find(settings, [Own]));
    }

    [Fact]
    public void A_machine_with_several_addresses_needs_a_setting()
    {
        (string? address, string? problem) = NodeAddressDetector.Find(Settings("http_ports", "8080"), [Own, Second]);

        Assert.Null(address);
        Assert.Equal("this machine has several addresses (10.0.0.7, 172.17.0.1)", problem);
    }

    private static IConfiguration Settings(string name, string value) =>
        new ConfigurationBuilder().AddInMemoryCollection([new(name, value)]).Build();
}
