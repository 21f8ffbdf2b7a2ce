using System.Collections.Concurrent;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Locks;
using Catga.Cluster.Owners;
using Catga.Cluster.Tests.Fakes;
using Catga.Testing;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;

namespace Catga.Cluster.Tests.Owners;

/// <summary>Many devices connect, move or disconnect at the same time.</summary>
public sealed class KeyClaimRequestBatchingTests
{
    private static readonly TimeSpan TimeToLive = new LockOptions().TimeToLive;
    private static readonly string[] Keys = [.. Enumerable.Range(0, 120).Select(index => $"device-{index}")];

    private readonly Requests _requests = new();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Locks_are_renewed_while_the_lookups_of_new_claims_wait_for_one_request()
    {
        await using NodeWithFakeRaft node = StartLeader();
        IBatchedLockClient locks = node.Services.GetRequiredService<IBatchedLockClient>();
        ClaimLockBatcher batcher = new(locks, TimeToLive, node.Clock);
        LockLease held = (await batcher.TryTakeAsync(Keys[^1], TestToken).InTimeAsync())!;
        Task<CatgaResult<KeyHolder>>[] lookups = [.. Keys.Select(key => batcher.FindWantedAsync(key, TestToken))];
        await Poll.UntilAsync("the first lookup has arrived", () => _requests.Count<FindHolders>() > 0);

        node.Clock.Advance(TimeToLive * 0.3);

        await Poll.UntilAsync("the lock is renewed", () => held is { IsValid: true, IsOverdue: false });
        Assert.Equal(1, _requests.Count<FindHolders>());
        _requests.Gate.SetResult();
        KeyHolder[] found = [.. (await Task.WhenAll(lookups).InTimeAsync()).Select(each => each.GetValueOrThrow())];
        Assert.Equal(2, _requests.Count<FindHolders>());
        Assert.Equal(Keys.Select(key => (key == Keys[^1], true)), found.Select(each => (each.Node is not null, each.IsWanted)));
    }

    [Fact]
    public async Task Overdue_locks_are_all_renewed_at_once_even_if_they_need_several_requests()
    {
        await using NodeWithFakeRaft node = StartLeader();
        LockLease?[] held = await node.Services.GetRequiredService<IBatchedLockClient>()
            .TryTakeAsync([.. Enumerable.Range(0, 2_500).Select(index => $"{index}")], TestToken);
        node.Services.GetRequiredService<LockClient>().Dispose(); // Stops the usual renewals.
        node.Clock.Advance(TimeToLive / 2);
        List<int> sizes = [];

        node.Services.GetRequiredService<NodeLocks>().RenewOverdue(request =>
        {
            sizes.Add(request.Locks.Length);
            return node.Services.GetRequiredService<LockService>().Renew(request);
        });

        Assert.Equal(3, sizes.Count);
        Assert.DoesNotContain(held, each => each is not { IsValid: true, IsOverdue: false });
    }

    [Fact]
    public async Task Claims_that_move_together_share_requests_to_their_node()
    {
        await using TestCluster cluster =
            await KeyOwnerTestCluster.StartAsync(configure: services => Watch<YieldKeys, bool[]>(services));
        KeyClaim[] older = await ClaimAllAsync(cluster.Nodes[1], Keys);
        ClaimYieldBatcher yields = new(cluster.Nodes[2].Services.GetRequiredService<IClusterMessenger>());

        // The claim for the last key is older than the existing one.
        cluster.Clock.Advance(TimeSpan.FromMilliseconds(1));
        Task<bool?>[] asking = [.. Keys.Select(key => yields.AskAsync(
            cluster.Nodes[1].Name,
            () => new(ClaimsOfNode.LockOf(nameof(Charger), key), Guid.NewGuid(), TimeSpan.FromHours(key == Keys[^1] ? 1 : 0)),
            TestToken))];
        _requests.Gate.SetResult();

        Assert.Equal(Keys.Select(key => (bool?)(key != Keys[^1])), await Task.WhenAll(asking).InTimeAsync());
        Assert.Equal(Keys.Select(key => key != Keys[^1]), older.Select(claim => claim.Lost.IsCancellationRequested));
        Assert.Equal(5, _requests.Count<YieldKeys>());
    }

    [Fact]
    public async Task Claims_whose_batches_keep_failing_store_new_tokens_one_by_one()
    {
        ScriptedFences store = new();
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync(nodes: 1);
        KeyedTaskServices parts = ActivatorUtilities.CreateInstance<KeyedTaskServices>(cluster.Leader.Services, store);
        using ClaimHost host = ActivatorUtilities.CreateInstance<ClaimHost>(cluster.Leader.Services, parts);
        ConcurrentBag<KeyFence> failed = [];

        // A fence that finds a free slot is stored alone, so each attempt is held back until all fences are waiting.
        TaskCompletionSource[] attempts = [new(), new(), new()];
        OccupySlots(parts, until: attempts[0].Task);
        store.BeforeBatch = (fences, _) =>
        {
            fences.ToList().ForEach(failed.Add);
            OccupySlots(parts, until: attempts[store.Calls.Count].Task);
            throw new IOException("One of the keys is refused.");
        };

        Task<KeyClaim[]> claiming = Task.WhenAll(Keys.Select(key => host.ClaimAsync(nameof(Charger), key, new Charger(key), TestToken)));
        foreach ((int failures, TaskCompletionSource attempt) in attempts.Index())
        {
            await Poll.UntilAsync(
                "all fences wait for a slot", () => store.Calls.Count >= failures && parts.FenceWriter!.WaitingRaises == Keys.Length);
            attempt.SetResult();
        }

        KeyClaim[] claims = await claiming.InTimeAsync();

        Assert.Equal([Keys.Length, Keys.Length, .. Keys.Select(_ => 1)], store.Calls);
        Assert.All(claims, claim => Assert.Equal(claim.FencingToken.Value, store.Stored[claim.Key]));
        Assert.All(failed, fence => Assert.True(store.Stored[fence.Key] > fence.Token));
    }

    [Fact]
    public async Task The_replicated_store_changes_many_fences_and_keeps_newer_tokens()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
        IKeyFences fences = cluster.Followers[0].Services.GetRequiredService<IKeyFences>();
        await fences.TryRaiseAllAsync([Fence("older", 1), Fence("newer", 9)], TestToken);
        KeyFence[] all = [Fence("older", 5), Fence("newer", 5), Fence("new", 6)];

        Assert.Equal((bool[])[true, false, true], await fences.TryRaiseAllAsync(all, TestToken));
        Assert.Equal((bool[])[false, false, false], await AcceptsFirstTokenAsync());
        Assert.Equal((bool[])[true, true, true], await fences.TryRemoveAllAsync(all, TestToken));
        Assert.Equal((bool[])[true, false, true], await AcceptsFirstTokenAsync());

        static KeyFence Fence(string key, long token) => new("task", key, token);

        Task<bool[]> AcceptsFirstTokenAsync() =>
            Task.WhenAll(all.Select(async fence => await fences.RaiseAsync(fence with { Token = 1 }, TestToken) is null));
    }

    private static Task<KeyClaim[]> ClaimAllAsync(TestNode node, string[] keys) =>
        Task.WhenAll(keys.Select(key => node.ClaimAsync(key, new(key)))).InTimeAsync();

    private static void OccupySlots(KeyedTaskServices parts, Task until)
    {
        for (int slot = 0; slot < KeyedTaskServices.MaxConcurrentFenceChanges; slot++)
            _ = OccupyAsync();

        async Task OccupyAsync()
        {
            await parts.FenceChanges.WaitAsync(CancellationToken.None);
            await until;
            parts.FenceChanges.Release();
        }
    }

    private IServiceCollection Watch<TRequest, TResponse>(IServiceCollection services)
        where TRequest : IRequest<TResponse> =>
        services.AddSingleton(_requests).AddPipelineBehavior<TRequest, TResponse, RequestGate<TRequest, TResponse>>();

    private NodeWithFakeRaft StartLeader()
    {
        NodeWithFakeRaft node = new(services => Watch<FindHolders, KeyHolder[]>(services)
            .AddSingleton<IHostEnvironment>(new HostingEnvironment()));
        node.Host.Leads(term: 1);
        Assert.True(node.Coordinator.IsLeader);
        node.Clock.Advance(TimeToLive);
        return node;
    }

    private sealed class Requests
    {
        public ConcurrentQueue<object> Received { get; } = new();

        public TaskCompletionSource Gate { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Count<TRequest>() => Received.OfType<TRequest>().Count();
    }

    private sealed class RequestGate<TRequest, TResponse>(Requests requests) : IPipelineBehavior<TRequest, TResponse>
        where TRequest : IRequest<TResponse>
    {
        public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(TRequest request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<TRequest, TResponse>
        {
            requests.Received.Enqueue(request);
            await requests.Gate.Task.WaitAsync(cancellationToken);
            return await next.InvokeAsync(request, cancellationToken);
        }
    }
}
