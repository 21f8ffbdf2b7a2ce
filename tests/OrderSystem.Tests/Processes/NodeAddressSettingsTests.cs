using System.Net;
using Catga.TestKit.Network;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;
using OrderSystem.Tests.Clusters;
using OrderSystem.Tests.Shop;

namespace OrderSystem.Tests.Processes;

/// <summary>The order system on several machines, which are several loopback addresses here.</summary>
[Trait("Kind", "RealTime")]
public sealed class NodeAddressSettingsTests
{
    private static readonly string[] Machines = ["127.0.0.2", "127.0.0.3", "127.0.0.4"];

    // DeploymentEnvironmentTests is the same with ports, so this test runs only in eng/faults.
    [Fact(Explicit = true)]
    public async Task Nodes_on_different_addresses_form_a_cluster_with_only_environment_settings()
    {
        PlatformSkip.SkipOnMacOS("macOS has only one IPv4 loopback address.");
        int port = FreePorts.Choose(1)[0];
        Uri[] addresses = [.. Machines.Select(machine => new Uri($"http://{machine}:{port}"))];
        List<OrderSystemProcess> nodes = [];
        try
        {
            foreach (Uri address in addresses)
                nodes.Add(await OrderSystemProcess.StartConfiguredAsync(address, SettingsOf(address, addresses)));

            OrderReply placed = await Poll.UntilAsync("an order is placed", () => TryPlaceAsync(nodes[0].Http));

            foreach (OrderSystemProcess node in nodes)
            {
                OrderReply? found = await node.Http.GetFromJsonAsync<OrderReply>($"/orders/{placed.Id}");
                Assert.Equal(placed.Id, found!.Id);
            }
        }
        finally
        {
            foreach (OrderSystemProcess node in nodes)
                await node.DisposeAsync();
        }
    }

    [Theory]
    [InlineData("Cluster__LocalNodeEndpoint", "http://node0:5000",
        "--port 5001 contradicts Cluster:LocalNodeEndpoint, which is http://node0:5000. Leave one of them out.")]
    [InlineData("ASPNETCORE_URLS", "http://+:5000",
        "--port 5001 contradicts the setting ASPNETCORE_URLS or --urls, which is http://+:5000. Leave one of them out.")]
    public async Task A_port_that_contradicts_a_setting_is_refused(string setting, string value, string sentence)
    {
        ExternalCommandResult run = await OrderSystemProcess.RunAsync(
            new() { [setting] = value }, "--port", "5001");

        Assert.Equal(2, run.ExitCode);
        Assert.Equal(sentence, run.Errors.TrimEnd());
    }

    // As the guide configures containers: the same port everywhere, and the other nodes as members.
    private static Dictionary<string, string> SettingsOf(Uri address, Uri[] all)
    {
        Dictionary<string, string> settings = new()
        {
            ["ASPNETCORE_URLS"] = address.GetLeftPart(UriPartial.Authority),
            ["Cluster__LocalNodeEndpoint"] = address.GetLeftPart(UriPartial.Authority),
            ["Cluster__Secret"] = OrderCluster.Secret,
            ["Cluster__ElectionTimeout"] = $"{OrderCluster.ElectionTimeout}",
            ["Cluster__HeartbeatInterval"] = "00:00:00.100",
        };
        foreach ((int index, Uri other) in all.Where(other => other != address).Index())
            settings[$"Cluster__Members__{index}"] = other.GetLeftPart(UriPartial.Authority);
        return settings;
    }

    private static async Task<OrderReply?> TryPlaceAsync(HttpClient http)
    {
        using HttpResponseMessage response = await http.PostAsJsonAsync(
            "/orders", new { customerId = "c1", items = new[] { new { sku = "A", quantity = 1, unitPrice = 10 } } });
        return response.StatusCode == HttpStatusCode.Created ? await response.ReadAsync<OrderReply>() : null;
    }
}
