using System.Text.Json.Serialization;
using Catga.Cluster;
using Catga.Jobs;
using Catga.Service.Tests.Shop;
using Catga.Store;
using Catga.TestKit.Network;

namespace Catga.Service.Tests.OneCall;

/// <summary>Stored, enqueued, published and forwarded values get the same check for members that JSON omits.</summary>
[Trait("Kind", "Elections")]
public sealed class UnserializedMemberWarningTests(TestDatabaseFixture databases)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Way.Stored)]
    [InlineData(Way.Enqueued)]
    [InlineData(Way.Published)]
    public async Task An_internal_member_with_a_value_rolls_its_command_back(Way way)
    {
        await using TestService node = await Create().StartAsync();

        Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => node.SendAsync(new Save(way, Total: 6)));

        Assert.StartsWith("CATGA7118", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("Cart.Total is not part of the JSON", refusal.Message, StringComparison.Ordinal);
        Assert.False((await node.Services.Get<IReplicatedStore>().ReadAsync(cancellationToken: TestToken)).GetValueOrThrow().TryGet("saved", out int _));
        Assert.Null((await node.SendAsync(new Save(way, Total: 0))).Error);
    }

    [Theory]
    [InlineData(Way.Stored)]
    [InlineData(Way.Published)]
    public async Task An_ignored_member_is_accepted_in_a_stored_value_and_in_an_event(Way way)
    {
        await using TestService node = await Create().StartAsync();

        Assert.Null((await node.SendAsync(new Save(way, Total: 0, Tenant: "north"))).Error);
    }

    [Fact]
    public async Task An_ignored_member_of_an_enqueued_command_is_refused_without_showing_its_value()
    {
        await using TestService node = await Create().StartAsync();

        Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => node.SendAsync(new Save(Way.Enqueued, Total: 0, Tenant: "north")));

        Assert.StartsWith("CATGA7118", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("north", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_leader_and_a_follower_refuse_to_forward_a_value_that_would_be_lost()
    {
        IReadOnlyList<int> ports = FreePorts.Choose(2);
        string[] members = [.. ports.Select((port, index) => $"Cluster:Members:{index}=http://localhost:{port}")];
        await using TestService first = Create([.. members, .. AddressOf(ports[0])]);
        await using TestService second = Create([.. members, .. AddressOf(ports[1])]);
        await Task.WhenAll(first.StartAsync(), second.StartAsync());

        foreach (TestService node in (TestService[])[first, second])
        {
            await node.Services.Get<IClusterCoordinator>().WaitForLeaderAsync(TestToken);
            Assert.StartsWith("CATGA7118", await RefusalOfAsync(node, new() { Total = 6 }), StringComparison.Ordinal);
            Assert.StartsWith("CATGA7118", await RefusalOfAsync(node, new() { Tenant = "north" }), StringComparison.Ordinal);
            Assert.Null((await node.SendAsync(new Order([new()]))).Error);
        }

        static string[] AddressOf(int port) => [$"urls=http://localhost:{port}", $"Cluster:LocalNodeEndpoint=http://localhost:{port}"];
    }

    private static async Task<string> RefusalOfAsync(TestService node, Cart cart) =>
        (await Assert.ThrowsAsync<InvalidOperationException>(() => node.SendAsync(new Order([cart])))).Message;

    private TestService Create(params string[] settings) => new(
    [
        $"Cluster:PersistentStatePath={Path.Combine(databases.Folder, $"{Guid.NewGuid():N}")}", "Cluster:Forwarding:Timeout=00:01:30",
        .. settings,
    ])
    {
        Register = static services => services.AddRequestHandler<Save, Unit, SaveHandler>().AddRequestHandler<Order, Unit, OrderHandler>()
            .AddNotificationHandler<Saved, OrderHandler>().WithReplicatedStore(),
    };

    public enum Way
    {
        Stored,
        Enqueued,
        Published,
    }

    internal sealed class Cart
    {
        public string Item { get; set; } = "tea";

        [JsonIgnore]
        public string? Tenant { get; set; }

        internal int Total { get; set; }

        internal int Version { get; private set; } = 1;
    }

    internal sealed record Save(Way Way, int Total, string? Tenant = null) : ICommand;

    internal sealed record Order(List<Cart> Carts) : ICommand;

    internal sealed record Saved(Cart Cart) : INotification;

    private sealed class SaveHandler(IStoreTransaction store, IJobScheduler jobs, IOutbox outbox) : IRequestHandler<Save>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(Save request, CancellationToken cancellationToken)
        {
            Cart cart = new() { Total = request.Total, Tenant = request.Tenant };
            store.Put("saved", 1);
            if (request.Way == Way.Stored)
                store.Put("cart", cart);
            else if (request.Way == Way.Published)
                outbox.Enqueue(new Saved(cart));
            else
                (await jobs.EnqueueAsync(new Order([cart]), id: null, cancellationToken)).GetValueOrThrow();
            return Unit.Value;
        }
    }

    private sealed class OrderHandler : IRequestHandler<Order>, INotificationHandler<Saved>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(Order request, CancellationToken cancellationToken) => new(Unit.Value);

        public ValueTask HandleAsync(Saved notification, CancellationToken cancellationToken) => default;
    }
}
