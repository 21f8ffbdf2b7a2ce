using Catga.Cluster;
using Catga.Engines.Tests.Harness;
using Catga.Engines.Tests.Shops;

namespace Catga.Engines.Tests.Hosts;

/// <summary>The engines that start with a secret of fewer than 16 characters.</summary>
[Trait("Kind", "Elections")]
public sealed class ShortSecondarySecretTests(EngineServersFixture servers)
{
    private const string Short = "none";
    private const string Long = "the new secret of all nodes";

    [Theory]
    [InlineData(ElectionEngineKind.Database)]
    [InlineData(ElectionEngineKind.Etcd)]
    [InlineData(ElectionEngineKind.DotNext)]
    [InlineData(ElectionEngineKind.Kubernetes, Explicit = true)]
    public async Task A_short_secondary_secret_gives_no_access_and_causes_a_warning(ElectionEngineKind engine)
    {
        await using ShopTestCluster shop = await ShopTestCluster.StartAsync(
            servers, engine, 1, configure: (_, builder) => builder.Configuration["Cluster:SecondarySecret"] = Short);
        (ShopNode node, _) = await shop.ElectAsync();
        using MembershipClient client = new(new Uri(node.Endpoint), Short);

        CatgaError? refusal = (await client.GetStatusAsync(TestContext.Current.CancellationToken)).Error;

        Assert.Contains("Cluster:Secret", refusal?.Message);
        Assert.Single(node.Warnings, line => line.Contains("CATGA7961"));
    }

    [Theory]
    [InlineData(ElectionEngineKind.Database)]
    [InlineData(ElectionEngineKind.DotNext)]
    public async Task Nodes_work_together_halfway_through_the_replacement_of_a_short_secret(ElectionEngineKind engine)
    {
        await using ShopTestCluster shop = await ShopTestCluster.StartAsync(servers, engine, 2, configure: (number, builder) =>
        {
            builder.Configuration["Cluster:Secret"] = number == 0 ? Long : Short;
            builder.Configuration["Cluster:SecondarySecret"] = number == 0 ? Short : Long;
            if (number == 0)
                builder.Configuration["Cluster:AcceptsShortSecondarySecret"] = "true";
            else
                builder.Configuration["Cluster:Standby"] = "true";
        });
        (_, ShopNode follower) = await shop.ElectAsync();

        CatgaResult<Receipt> order = await follower.SendAsync(new PlaceOrder("ann", "tea"));

        Assert.Null(order.Error);
        Assert.Single(shop.Nodes[0].Warnings, line => line.Contains("CATGA7961"));
        Assert.Single(shop.Nodes[1].Warnings, line => line.Contains("CATGA7960"));
    }
}
