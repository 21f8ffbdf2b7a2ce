using System.Security.Claims;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Tests.Testing;
using Catga.Testing;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Owners;

public sealed class KeyClaimTests
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_command_from_any_node_reaches_the_owner_of_its_key_with_its_user(int nodes)
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync(nodes);
        (Charger first, Charger second) = (new("first"), new("second"));
        await cluster.Nodes[^1].ClaimAsync("a/1", first);
        await cluster.Nodes[0].ClaimAsync("A/1", second);
        new HttpContextAccessor().HttpContext =
            new DefaultHttpContext { User = new(new ClaimsIdentity([new(ClaimTypes.Name, "ada")], "test")) };

        foreach (TestNode node in cluster.Nodes)
        {
            HandlingTrace trace = node.Services.GetRequiredService<HandlingNodes>().Watch();
            Assert.Equal("first", (await node.SendAsync(new Unlock("a/1"), TestToken)).Value);
            Assert.Equal(cluster.Nodes[^1].Name, trace.NodeId);
            Assert.Equal("second", (await node.SendAsync(new Unlock("A/1"), TestToken)).Value);
        }

        Assert.Equal(Enumerable.Repeat("ada", nodes), first.Users);
    }

    [Fact]
    public async Task A_key_has_no_owner_before_it_is_claimed_or_after_the_claim_ends()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
        TestNode sender = cluster.Nodes[1];
        CatgaError? before = (await sender.SendAsync(new Unlock("a"), TestToken)).Error;
        KeyClaim claim = await cluster.Nodes[2].ClaimAsync("a", new("charger"));
        Assert.True((await sender.SendAsync(new Unlock("a"), TestToken)).IsSuccess);

        await claim.DisposeAsync();

        Assert.Equal(new(ClusterErrorCodes.NoOwner, "No node has claimed the key 'a' of Charger. The handler did not run."), before);
        Assert.Equal(before, (await sender.SendAsync(new Unlock("a"), TestToken)).Error);
        Assert.True(claim.Lost.IsCancellationRequested);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_newer_claim_cancels_the_older_one_and_its_running_command(int newNode)
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
        Charger silent = new("old", (_, token) => new TaskCompletionSource<CatgaResult<string>>().Task.WaitAsync(token));
        KeyClaim older = await cluster.Nodes[1].ClaimAsync("a", silent);
        Task<CatgaResult<string>> hanging = cluster.Leader.SendAsync(new Unlock("a"), TestToken);
        await silent.Reached.Task.WaitAsync(TestToken);

        Charger reconnected = new("new");
        KeyClaim newer = await cluster.Nodes[newNode].ClaimAsync("a", reconnected);
        Assert.True(older.Lost.IsCancellationRequested);
        await older.DisposeAsync();

        Assert.Equal(ClusterErrorCodes.OutcomeUnknown, (await hanging).Error?.Code);
        Assert.Empty(reconnected.Users);
        Assert.Equal("new", (await cluster.Leader.SendAsync(new Unlock("a"), TestToken)).Value);
        Assert.True(newer.FencingToken > older.FencingToken);
    }

    [Fact]
    public async Task The_store_rejects_writes_from_the_handler_of_a_former_owner()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
        TaskCompletionSource moved = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Charger stubborn = new("old", async (mediator, _) =>
        {
            await moved.Task;
            return await Charger.CountAsync(mediator);
        });
        await cluster.Nodes[1].ClaimAsync("a", stubborn);
        Task<CatgaResult<string>> late = cluster.Nodes[2].SendAsync(new Unlock("a"), TestToken);
        await stubborn.Reached.Task.WaitAsync(TestToken);

        await cluster.Nodes[2].ClaimAsync("a", new("new", (mediator, _) => Charger.CountAsync(mediator)));
        moved.SetResult();

        Assert.Equal(CatgaErrorCodes.Fenced, (await late).Error?.Code);
        Assert.Contains("the claim of Charger no longer owns the key 'a'", (await late).Error?.Message);
        Assert.Equal("1", (await cluster.Nodes[1].SendAsync(new Unlock("a"), TestToken)).Value);
    }

    [Fact]
    public async Task A_fenced_scope_applies_to_the_commands_of_a_claim_and_to_those_of_other_owners()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
        TestNode node = cluster.Nodes[1];
        KeyClaim claim = await node.ClaimAsync("a", new("a"));
        await cluster.Nodes[2].ClaimAsync("b", new("b", (mediator, _) => Charger.CountAsync(mediator)));
        using (claim.BeginFencedScope())
        {
            Assert.Equal("1", (await node.SendAsync(new Unlock("b"), TestToken)).Value);
            await node.ClaimAsync("a", new("newer"));

            Assert.Equal(CatgaErrorCodes.Fenced, (await node.SendAsync(new CountQuote(Guid.NewGuid()), TestToken)).Error?.Code);
            Assert.Equal(CatgaErrorCodes.Fenced, (await node.SendAsync(new Unlock("b"), TestToken)).Error?.Code);
        }

        Assert.Equal(2, (await node.SendAsync(new CountQuote(Guid.NewGuid()), TestToken)).Value);
    }

    [Fact]
    public async Task A_stopping_node_finishes_its_commands_and_accepts_no_new_claims()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
        TestNode owner = cluster.Nodes[2];
        TaskCompletionSource<CatgaResult<string>> reply = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Charger busy = new("busy", async (mediator, token) =>
            (await reply.Task.WaitAsync(token)).IsSuccess ? await Charger.CountAsync(mediator) : "");
        (KeyClaim claim, KeyClaim idle) = (await owner.ClaimAsync("a", busy), await owner.ClaimAsync("b", new("idle")));
        Task<CatgaResult<string>> running = cluster.Nodes[1].SendAsync(new Unlock("a"), TestToken);
        await busy.Reached.Task.WaitAsync(TestToken);

        Task stopping = cluster.StopAsync(owner);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => new TaskCompletionSource().Task.WaitAsync(idle.Lost));
        Assert.True((await owner.ClaimAsync("c", new("late"))).Lost.IsCancellationRequested);
        Assert.False(claim.Lost.IsCancellationRequested);
        reply.SetResult("done");
        await stopping;

        Assert.Equal("1", (await running).Value);
        Assert.True(claim.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_command_whose_reply_is_lost_does_not_run_on_the_next_owner()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
        (Charger first, Charger second) = (new("first"), new("second"));
        (TestNode sender, TestNode next) = (cluster.Nodes[0], cluster.Nodes[1]);
        KeyClaim claim = await cluster.Nodes[2].ClaimAsync("a", first);
        cluster.KillOwnerBeforeReplyTo<Unlock>();

        Task<CatgaResult<string>> lost = sender.SendAsync(new Unlock("a"), TestToken);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => new TaskCompletionSource().Task.WaitAsync(claim.Lost));
        await next.ClaimAsync("a", second);

        Assert.Equal(ClusterErrorCodes.OutcomeUnknown, (await lost).Error?.Code);
        Assert.Equal((1, 0), (first.Users.Count, second.Users.Count));
    }

    [Fact]
    public async Task The_owner_returns_the_recorded_response_for_a_repeated_ID()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
        Charger charger = new("a");
        await cluster.Nodes[1].ClaimAsync("a", charger);
        Unlock command = new("a", Guid.NewGuid());

        foreach (TestNode node in cluster.Nodes)
            Assert.Equal("a", (await node.SendAsync(command, TestToken)).Value);

        Assert.Single(charger.Users);
    }

    [Fact]
    public async Task A_handler_can_send_to_its_own_key_and_runs_on_the_owner_despite_ForwardToLeader()
    {
        await using TestCluster cluster =
            await KeyOwnerTestCluster.StartAsync(configure: services => services.AddForwardToLeaderBehavior<Unlock, string>());
        int depth = 0;
        await cluster.Nodes[1].ClaimAsync(
            "a", new("a", async (mediator, token) => ++depth < 3 ? await mediator.SendAsync(new Unlock("a"), token) : "innermost"));

        Assert.Equal("innermost", (await cluster.Nodes[2].SendAsync(new Unlock("a"), TestToken)).Value);
    }

    [Fact]
    public async Task An_exception_gives_the_same_error_on_the_owner_as_on_other_nodes()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
        await cluster.Nodes[1].ClaimAsync("a", new("a", (_, _) => throw new IOException("The socket is closed.")));

        foreach (TestNode node in cluster.Nodes)
            Assert.Equal(CatgaErrorCodes.HandlerFailed, (await node.SendAsync(new Unlock("a"), TestToken)).Error?.Code);
    }

    [Theory]
    [InlineData(-1, "a key is empty")]
    [InlineData(0, "a key is empty")]
    [InlineData(201, "has 201 characters, but the limit is 200")]
    public async Task An_invalid_key_is_rejected_with_the_reason(int length, string cause)
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync(nodes: 1);
        string? key = length < 0 ? null : new('k', length);

        CatgaError? error = (await cluster.Leader.SendAsync(new Unlock(key), TestToken)).Error;

        Assert.Equal(CatgaErrorCodes.Invalid, error?.Code);
        Assert.Contains("its ChargerId is not a valid key", error?.Message);
        Assert.Contains(cause, error?.Message);
        await Assert.ThrowsAnyAsync<ArgumentException>(() => cluster.Leader.ClaimAsync(key!, new("a")));
    }

    [Fact]
    public async Task A_node_refuses_claims_above_its_limit_but_replaces_existing_ones()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync(
            nodes: 1, services => services.Configure<KeyedTaskOptions>(options => options.MaxKeys = 1));
        await cluster.Leader.ClaimAsync("a", new("a"));

        CatgaException refusal = await Assert.ThrowsAsync<CatgaException>(() => cluster.Leader.ClaimAsync("b", new("b")));

        Assert.Contains("Cluster:Tasks:MaxKeys", refusal.Message);
        Assert.False((await cluster.Leader.ClaimAsync("a", new("newer"))).Lost.IsCancellationRequested);
    }
}
