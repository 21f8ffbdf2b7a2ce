using Catga.Cluster.Tests.Fakes;
using Catga.Inbox;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Forwarding;

/// <summary>The forwarding node tells the leader who sent a command.</summary>
public sealed class CallerIdentityTests
{
    private readonly List<NamedCaller> _callers = [];

    private NamedCaller OfLeader => _callers[0];

    private NamedCaller OfFollower => _callers[1];

    [Fact]
    public async Task Two_callers_with_one_id_do_not_get_each_others_replies()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(AddCaller);
        PlaceOrder order = new("tea", Guid.NewGuid());

        foreach (string name in new[] { "ann", "bob", "ann" })
        {
            OfFollower.Name = name;
            Assert.Equal("ordered tea", (await nodes.Follower.Mediator.SendAsync(order)).Value);
        }

        Assert.Equal(["from ann", "from bob"], CallersAt(nodes.Leader));
    }

    [Fact]
    public async Task The_leader_uses_the_forwarded_caller_name_instead_of_its_local_one()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(AddCaller);
        OfLeader.Name = "whoever speaks to the leader";

        _ = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea"));
        OfFollower.Name = "ann";
        _ = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea"));
        _ = await nodes.Leader.Mediator.SendAsync(new PlaceOrder("tea"));

        Assert.Equal(
            ["from nobody", "from ann", "from whoever speaks to the leader"],
            CallersAt(nodes.Leader));
    }

    [Fact]
    public async Task A_caller_name_that_is_too_long_is_rejected_and_nothing_is_sent()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(AddCaller);
        OfFollower.Name = new string('a', 257);

        CatgaResult<string> refused = await nodes.Follower.Mediator.SendAsync(new PlaceOrder("tea"));

        Assert.Equal("catga.invalid", refused.Error?.Code);
        Assert.Contains("IInboxCaller", refused.Error!.Message);
        Assert.Empty(nodes.Leader.CallLog.Lines);
    }

    private static IEnumerable<string> CallersAt(HttpNodeWithFakeRaft node) =>
        node.CallLog.Lines.Where(line => line.StartsWith("from", StringComparison.Ordinal));

    // The leader is built first.
    private void AddCaller(WebApplicationBuilder builder)
    {
        NamedCaller caller = new();
        _callers.Add(caller);
        builder.Services.AddSingleton<IInboxCaller>(caller);
        builder.Services.AddPipelineBehavior<PlaceOrder, string, NoteCaller>(BehaviorOrder.Inbox);
    }

    private sealed class NamedCaller : IInboxCaller
    {
        public string? Name { get; set; }
    }

    private sealed class NoteCaller(CallLog callLog, CommandCallerResolver caller, CommandScope commands)
        : IPipelineBehavior<PlaceOrder, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync<TNext>(
            PlaceOrder request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<PlaceOrder, string>
        {
            Assert.Equal(caller.Name, commands.Current?.Caller);
            callLog.Write($"from {caller.Name ?? "nobody"}");
            return next.InvokeAsync(request, cancellationToken);
        }
    }
}
