using Catga.Cluster.Forwarding;
using Catga.Cluster.Tests.Clusters;
using Catga.Cluster.Tests.Fakes;
using Catga.Store;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using NSubstitute;

namespace Catga.Cluster.Tests.Forwarding;

[Trait("Kind", "Elections")]
public sealed class SecondarySecretTests
{
    private const string NewSecret = "the new secret of all nodes";

    [Fact]
    public async Task Nodes_that_accept_each_others_secret_elect_a_leader()
    {
        string[] secrets = [HttpNodeWithFakeRaft.Secret, NewSecret];
        int number = 0;

        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(2, builder =>
        {
            builder.Configuration["Cluster:Secret"] = secrets[number];
            builder.Configuration["Cluster:SecondarySecret"] = secrets[1 - number++];
        });

        Assert.NotNull(await cluster.LeaderAsync());
    }

    [Fact]
    public async Task A_node_that_has_only_the_secondary_secret_of_the_leader_forwards_a_command()
    {
        await using HttpNodeWithFakeRaft leader = await StartAsync(HttpNodeWithFakeRaft.Secret);
        await using HttpNodeWithFakeRaft follower = await HttpNodeWithFakeRaft.StartAsync(FreePortFinder.Endpoints(1)[0]);
        leader.Host.Leads(term: 1);
        follower.Host.Follows(leader.Endpoint, term: 1);

        CatgaResult<string> result = await follower.Mediator.SendAsync(new PlaceOrder("tea"), TestContext.Current.CancellationToken);

        Assert.Equal("ordered tea", result.Value);
    }

    [Theory]
    [InlineData(HttpNodeWithFakeRaft.Secret, HttpNodeWithFakeRaft.Secret, true)]
    [InlineData(HttpNodeWithFakeRaft.Secret, "a third secret of many letters", false)]
    [InlineData(null, HttpNodeWithFakeRaft.Secret, false)]
    [InlineData("", "", false)]
    public async Task The_endpoints_for_commands_and_backups_accept_only_a_configured_secret(string? secondary, string used, bool isAccepted)
    {
        await using HttpNodeWithFakeRaft node = await StartAsync(secondary);
        using HttpClient http = new();
        RequestSigner caller = new(used);

        foreach (string path in (string[])["/.catga/commands", "/.catga/backup"])
        {
            string header = caller.SignRequest(RequestSigner.AnyRecipient, []);
            using HttpRequestMessage request = new(HttpMethod.Get, node.Endpoint + path) { Headers = { { RequestSigner.Header, header } } };
            using HttpResponseMessage response = await http.SendAsync(request, TestContext.Current.CancellationToken);

            Assert.Equal(isAccepted, response.IsSuccessStatusCode);
            Assert.Equal(isAccepted, caller.ReadRefusal(response, header[^RequestSigner.Length..]) is not null);
        }
    }

    [Fact]
    public void A_null_value_is_not_an_unknown_setting()
    {
        IConfiguration settings = new ConfigurationBuilder().AddInMemoryCollection([new("Cluster:SecondarySecret", null)]).Build();

        Assert.Empty(RaftClusterConfiguration.FromConfiguration(settings).UnknownSettings);
    }

    private static Task<HttpNodeWithFakeRaft> StartAsync(string? secondary) => HttpNodeWithFakeRaft.StartAsync(
        FreePortFinder.Endpoints(1)[0],
        builder => builder.Services.AddSingleton(Substitute.For<IReplicatedStore>())
            .PostConfigure<RaftClusterConfiguration>(options => (options.Secret, options.SecondarySecret) = (NewSecret, secondary)),
        app => app.MapStoreBackup());
}
