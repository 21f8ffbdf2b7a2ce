using Catga.Cluster;
using Catga.Cluster.Tests.Mediator;
using Catga.Engines.Tests.Harness;
using Catga.Engines.Tests.Shops;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;

namespace Catga.Engines.Tests.Values;

/// <summary>The limits of forwarding, on the leader and on a follower.</summary>
[Trait("Kind", "Elections")]
public sealed class ForwardingSizeAndTimeLimitTests(EngineServersFixture servers)
{
    [Theory]
    [InlineData(MediatorLibrary.Catga)]
    [InlineData(MediatorLibrary.Mediator)]
    public async Task A_single_node_returns_a_response_that_is_too_large_to_forward_and_warns_once(MediatorLibrary library)
    {
        await using ShopTestCluster shop = await ShopTestCluster.StartAsync(servers, ElectionEngineKind.Raft, 1, configure: (_, builder) => Add(builder, library));
        (ShopNode node, _) = await shop.ElectAsync();
        PlaceOrder large = new("ann", "tea", "", 2_000_000);

        CatgaResult<Receipt>[] orders =
        [
            await node.Application.Services.SendAsync(library, new PlaceOrder("ann", "tea")),
            await node.Application.Services.SendAsync(library, large),
            await node.Application.Services.SendAsync(library, large),
        ];

        Assert.All(orders, order => Assert.True(order.IsSuccess, $"{order.Error}"));
        Assert.Contains("Cluster:Forwarding:MaxReplyBytes", Assert.Single(node.Warnings, line => line.Contains(nameof(PlaceOrder))));
    }

    [Theory]
    [InlineData(ElectionEngineKind.Raft)]
    [InlineData(ElectionEngineKind.Database)]
    [InlineData(ElectionEngineKind.Raft, MediatorLibrary.Mediator)]
    public async Task A_follower_reports_the_size_limit(ElectionEngineKind engine, MediatorLibrary library = MediatorLibrary.Catga)
    {
        await using ShopTestCluster shop = await ShopTestCluster.StartAsync(servers, engine, 3, configure: (_, builder) => Add(builder, library));
        (_, ShopNode follower) = await shop.ElectAsync();

        CatgaResult<Receipt> sent = await follower.Application.Services.SendAsync(library, new PlaceOrder("ann", "tea", new('n', 2_000_000)));
        CatgaResult<Receipt> answered = await follower.Application.Services.SendAsync(library, new PlaceOrder("ann", "tea", "", 2_000_000));

        Assert.Contains("Cluster:Forwarding:MaxRequestBytes", sent.Error?.Message);
        Assert.Contains("Cluster:Forwarding:MaxReplyBytes", answered.Error?.Message);
        Assert.DoesNotContain("Timeout", answered.Error!.Message);
    }

    [Theory]
    [InlineData(ElectionEngineKind.Raft)]
    [InlineData(ElectionEngineKind.Database)]
    [InlineData(ElectionEngineKind.Raft, MediatorLibrary.Mediator)]
    public async Task An_accepted_command_can_outlast_the_forwarding_timeout(ElectionEngineKind engine, MediatorLibrary library = MediatorLibrary.Catga)
    {
        await using ShopTestCluster shop = await ShopTestCluster.StartAsync(servers, engine, 3, configure: (_, builder) => AllowTwoSeconds(Add(builder, library)));
        (_, ShopNode follower) = await shop.ElectAsync();

        CatgaResult<Unit> baked = await follower.Application.Services.SendAsync(library, new Bake(TimeSpan.FromSeconds(4)));

        Assert.Null(baked.Error);
    }

    // AddCatga() has already registered the handlers for Catga.
    private static WebApplicationBuilder Add(WebApplicationBuilder builder, MediatorLibrary library)
    {
        builder.Configuration["Cluster:Forwarding:MaxRequestBytes"] = builder.Configuration["Cluster:Forwarding:MaxReplyBytes"] = "1000000";
        if (library == MediatorLibrary.Mediator)
            builder.Services.AddForwarded<PlaceOrder, Receipt, ReceiptHandler>(library).AddForwarded<Bake, Unit, BakeHandler>(library);
        return builder;
    }

    private static void AllowTwoSeconds(WebApplicationBuilder builder)
    {
        builder.Configuration["Cluster:Forwarding:Timeout"] = "00:00:02";
        builder.Configuration["Cluster:Forwarding:AttemptTimeout"] = "00:00:01";
    }
}

[ForwardToLeader]
internal sealed record Bake(TimeSpan Duration) : ICommand, IMessageOfBoth<Unit>;

[ForwardToLeader]
internal sealed class BakeHandler : IRequestHandler<Bake>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Bake request, CancellationToken cancellationToken)
    {
        await Poll.LastAsync(request.Duration);
        return CatgaResult.Success();
    }
}

/// <summary>Handles an order without the store, because a handler of Mediator has no transaction.</summary>
[NotRegistered]
internal sealed class ReceiptHandler : IRequestHandler<PlaceOrder, Receipt>
{
    public ValueTask<CatgaResult<Receipt>> HandleAsync(PlaceOrder request, CancellationToken cancellationToken) =>
        new(new Receipt(request.Item, User: null, request.Note.Length, new('x', request.ReceiptLetters)));
}
