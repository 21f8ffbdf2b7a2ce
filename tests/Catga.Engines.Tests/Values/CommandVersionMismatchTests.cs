using Catga.Cluster;
using Catga.Cluster.Tests.Values;
using Catga.Engines.Tests.Harness;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Engines.Tests.Values;

/// <summary>The leader and the follower have different releases of a command.</summary>
[Trait("Kind", "Elections")]
public sealed class CommandVersionMismatchTests(EngineServersFixture servers)
{
    [Theory]
    [InlineData(ElectionEngineKind.Raft)]
    [InlineData(ElectionEngineKind.Raft, MediatorLibrary.Mediator)]
    [InlineData(ElectionEngineKind.Database, Traits = ["Suite", "Combinations"])]
    [InlineData(ElectionEngineKind.Etcd, Traits = ["Suite", "Combinations"])]
    [InlineData(ElectionEngineKind.Kubernetes, Explicit = true)]
    public async Task Both_nodes_warn_once_of_a_member_that_the_leader_does_not_know(ElectionEngineKind engine, MediatorLibrary library = MediatorLibrary.Catga)
    {
        await using ShopTestCluster shop = await StartAsync<WholeRefund, PartialRefund>(servers, engine, library);

        await shop.Nodes[1].Application.Services.SendAsync(library, new PartialRefund(7, Amount: 5));
        CatgaResult<int> refunded = await shop.Nodes[1].Application.Services.SendAsync(library, new PartialRefund(7, Amount: 5));

        Assert.Equal(100, refunded.Value);
        Assert.All(shop.Nodes, node => Assert.Contains("$.amount", Assert.Single(WarningsOf(node))));
    }

    [Theory]
    [InlineData(MediatorLibrary.Catga)]
    [InlineData(MediatorLibrary.Mediator)]
    [Trait("Suite", "Full")]
    public async Task Both_nodes_warn_of_a_member_that_the_follower_does_not_send(MediatorLibrary library)
    {
        await using ShopTestCluster shop = await StartAsync<PartialRefund, WholeRefund>(servers, ElectionEngineKind.Raft, library);

        CatgaResult<int> refunded = await shop.Nodes[1].Application.Services.SendAsync(library, new WholeRefund(7));

        Assert.Equal(0, refunded.Value);
        Assert.All(shop.Nodes, node => Assert.Contains("$.amount", Assert.Single(WarningsOf(node))));
    }

    [Theory]
    [InlineData(MediatorLibrary.Catga)]
    [InlineData(MediatorLibrary.Mediator)]
    public async Task An_attribute_in_the_release_of_the_follower_makes_the_old_leader_reject_the_command(MediatorLibrary library)
    {
        await using ShopTestCluster shop = await StartAsync<WholeRefund, ExactRefund>(servers, ElectionEngineKind.Raft, library);

        CatgaResult<int> refunded = await shop.Nodes[1].Application.Services.SendAsync(library, new ExactRefund(7, Amount: 5));

        Assert.Equal(ClusterErrorCodes.UnknownMessage, refunded.Error?.Code);
        Assert.Contains("$.amount", refunded.Error!.Message);
    }

    [Theory]
    [InlineData(MediatorLibrary.Catga)]
    [InlineData(MediatorLibrary.Mediator)]
    [Trait("Suite", "Full")]
    public async Task An_attribute_in_the_release_of_the_leader_refuses_the_old_follower(MediatorLibrary library)
    {
        await using ShopTestCluster shop = await StartAsync<ExactRefund, WholeRefund>(servers, ElectionEngineKind.Raft, library);

        CatgaResult<int> refunded = await shop.Nodes[1].Application.Services.SendAsync(library, new WholeRefund(7));

        Assert.Equal(ClusterErrorCodes.UnknownMessage, refunded.Error?.Code);
        Assert.Contains("$.amount", refunded.Error!.Message);
    }

    [Theory]
    [InlineData(MediatorLibrary.Catga)]
    [InlineData(MediatorLibrary.Mediator)]
    [Trait("Suite", "Full")]
    public async Task A_command_with_the_attribute_runs_if_the_members_are_the_same(MediatorLibrary library)
    {
        await using ShopTestCluster shop = await StartAsync<PartialRefund, ExactRefund>(servers, ElectionEngineKind.Raft, library);

        CatgaResult<int> refunded = await shop.Nodes[1].Application.Services.SendAsync(library, new ExactRefund(7, Amount: 5));

        Assert.Equal(5, refunded.Value);
        Assert.All(shop.Nodes, node => Assert.Empty(WarningsOf(node)));
    }

    /// <summary>Starts the leader as node 0, and the follower as node 1.</summary>
    private static async Task<ShopTestCluster> StartAsync<TOfLeader, TOfFollower>(EngineServersFixture servers, ElectionEngineKind engine, MediatorLibrary library)
        where TOfLeader : IRefund
        where TOfFollower : IRefund
    {
        ShopTestCluster shop = await ShopTestCluster.StartAsync(servers, engine, 2, configure: (number, builder) =>
        {
            builder.Configuration["Cluster:Standby"] = $"{number > 0}";
            _ = number == 0 ? Add<TOfLeader>(builder.Services, library) : Add<TOfFollower>(builder.Services, library);
            if (typeof(TOfLeader) == typeof(ExactRefund) || typeof(TOfFollower) == typeof(ExactRefund))
                builder.Services.AsCommands(library);
        });
        await shop.ElectAsync();
        return shop;
    }

    private static IServiceCollection Add<T>(IServiceCollection services, MediatorLibrary library)
        where T : IRefund =>
        services.AddForwarded<T, int, RefundHandler<T>>(library);

    private static IEnumerable<string> WarningsOf(ShopNode node) => node.Warnings.Where(line => line.Contains("shop.refund"));
}

internal interface IRefund : IMessageOfBoth<int>
{
    int Pay();
}

[ForwardToLeader]
[MessageName("shop.refund")]
internal sealed record WholeRefund(int OrderId) : IRefund
{
    public int Pay() => 100;
}

[ForwardToLeader]
[MessageName("shop.refund")]
internal sealed record PartialRefund(int OrderId, int Amount) : IRefund
{
    public int Pay() => Amount;
}

[ForwardToLeader]
[MessageName("shop.refund")]
[RefuseLostValues]
internal sealed record ExactRefund(int OrderId, int Amount) : IRefund
{
    public int Pay() => Amount;
}

[NotRegistered]
internal sealed class RefundHandler<T> : IRequestHandler<T, int>
    where T : IRefund
{
    public ValueTask<CatgaResult<int>> HandleAsync(T request, CancellationToken cancellationToken) => new(request.Pay());
}
