using System.Collections.Concurrent;
using Catga.Cluster.Locks;
using Catga.Cluster.Operations;
using Catga.Cluster.Tests.Fakes;
using Catga.Raft.Hosting;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Locks;

public sealed class DistributedLockTests : IAsyncDisposable
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan TimeToLive = new LockOptions().TimeToLive;

    private readonly NodeWithFakeRaft _node = new(services => services
        .AddSingleton<Requests>()
        .AddPipelineBehavior<LockRequest, LockReply, RequestCounter>()
        .AddPipelineBehavior<LockBatch, LockBatchReply, BatchRecorder>()
        .PostConfigure<RaftClusterConfiguration>(cluster => cluster.Forwarding.MaxConcurrentRequests = 2));

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Each_grant_is_a_log_entry_whose_index_is_the_fencing_token()
    {
        LeadForLong(term: 3);

        await using DistributedLock? first = await TryAcquire("door", TimeSpan.Zero);
        await using DistributedLock? second = await TryAcquire("window", TimeSpan.Zero);

        Assert.Equal((101, 102), (first!.FencingToken.Value, second!.FencingToken.Value));
        Assert.Equal(2, _node.Host.Proposals.Count);
    }

    [Fact]
    public async Task A_grant_that_arrives_just_before_it_expires_is_replaced_by_a_fresh_one()
    {
        LeadForLong(term: 3);
        Requests requests = _node.Services.GetRequiredService<Requests>();
        requests.DelayNextReply = () => _node.Clock.Advance(new LockOptions().TimeToRely - TimeSpan.FromMilliseconds(10));

        await using DistributedLock? held = await TryAcquire("door", Minute);

        Assert.Equal((true, 2), (held!.IsValid, requests.Count(LockAction.Acquire)));
    }

    [Fact]
    public async Task Callers_get_a_lock_in_the_order_in_which_they_asked()
    {
        LeadForLong(term: 3);
        DistributedLock? holder = await TryAcquire("door", TimeSpan.Zero);
        Task<DistributedLock?> second = TryAcquire("door", Minute);
        Task<DistributedLock?> third = TryAcquire("door", Minute);

        await holder!.DisposeAsync();

        DistributedLock? next = await second.InTimeAsync();
        Assert.True(next!.IsValid);
        Assert.False(holder.IsValid);
        Assert.False(third.IsCompleted);
        await next.DisposeAsync();
        await using DistributedLock? last = await third.InTimeAsync();
        Assert.True(last!.IsValid);
    }

    [Fact]
    public async Task Operators_see_which_node_holds_a_lock_and_how_many_callers_wait()
    {
        LeadForLong(term: 3);
        await using DistributedLock? window = await TryAcquire("window", TimeSpan.Zero);
        DistributedLock? door = await TryAcquire("door", TimeSpan.Zero);
        Task<DistributedLock?> next = TryAcquire("door", Minute);

        CatgaResult<IReadOnlyList<HeldLock>> held =
            await _node.Mediator.SendAsync<ListLocks, IReadOnlyList<HeldLock>>(new ListLocks());

        string node = _node.Coordinator.NodeId;
        Assert.Equal([new HeldLock("door", node, Waiting: 1), new HeldLock("window", node, Waiting: 0)], held.Value);
        await door!.DisposeAsync();
        await using DistributedLock? last = await next.InTimeAsync();
    }

    [Fact]
    public async Task A_caller_that_times_out_gets_no_lock_and_leaves_the_queue()
    {
        LeadForLong(term: 3);
        DistributedLock? holder = await TryAcquire("door", TimeSpan.Zero);
        Task<DistributedLock?> waiting = TryAcquire("door", TimeSpan.FromSeconds(1));

        await PassUntilAsync(() => waiting.IsCompleted);

        Assert.Null(await waiting);
        await holder!.DisposeAsync();
        await using DistributedLock? next = await TryAcquire("door", TimeSpan.Zero);
        Assert.True(next!.IsValid);
    }

    [Fact]
    public async Task A_holder_keeps_its_lock_by_renewing_it()
    {
        LeadForLong(term: 3);
        await using DistributedLock? held = await TryAcquire("door", TimeSpan.Zero);
        Requests requests = _node.Services.GetRequiredService<Requests>();

        await PassUntilAsync(() => requests.Batches.Count >= 10);

        Assert.True(held!.IsValid);
        Assert.False(held.Lost.IsCancellationRequested);
        Assert.Null(await TryAcquire("door", TimeSpan.Zero));
    }

    [Fact]
    public async Task Locks_and_keys_share_a_renewal_unless_a_name_is_long()
    {
        LeadForLong(term: 3);
        await using DistributedLock? door = await TryAcquire("door", TimeSpan.Zero);
        await using DistributedLock? wall = await TryAcquire(new string('w', 1_000), TimeSpan.Zero);
        await using LockLease? key =
            (await _node.Services.GetRequiredService<LockClient>().TryTakeAsync(["key"], CancellationToken.None))[0];
        Requests requests = _node.Services.GetRequiredService<Requests>();
        requests.Batches.Clear();

        await PassUntilAsync(() => requests.Batches.Count >= 20);

        Assert.Equal([1, 2], requests.Batches.Select(batch => batch.Locks.Length).Distinct().Order());
        Assert.True(door!.IsValid && wall!.IsValid && key!.IsValid);
    }

    [Fact]
    public async Task Renewals_resume_after_a_time_without_locks()
    {
        LeadForLong(term: 3);
        await (await TryAcquire("door", TimeSpan.Zero))!.DisposeAsync();
        _node.Clock.Advance(Minute);
        Requests requests = _node.Services.GetRequiredService<Requests>();

        await using DistributedLock? held = await TryAcquire("door", TimeSpan.Zero);
        await PassUntilAsync(() => requests.Batches.Count >= 10);

        Assert.True(held!.IsValid);
    }

    [Fact]
    public async Task A_lock_that_is_granted_after_a_wait_is_renewed_at_once()
    {
        LeadForLong(term: 3);
        Requests requests = _node.Services.GetRequiredService<Requests>();
        requests.DelayNextReply = () => _node.Clock.Advance(TimeToLive / 2);

        await using DistributedLock? held = await TryAcquire("door", Minute);

        await Poll.UntilAsync("the lock is renewed", () => !held!.Lease.IsOverdue);
        Assert.True(held!.IsValid);
    }

    [Fact]
    public async Task The_lock_of_a_holder_that_has_crashed_becomes_free_after_its_time_to_live()
    {
        LeadForLong(term: 3);
        LockRequest crashed = new(LockAction.Acquire, "door", Guid.NewGuid());
        Assert.True((await _node.Mediator.SendAsync<LockRequest, LockReply>(crashed)).Value.IsHeld);

        _node.Clock.Advance(TimeToLive - TimeSpan.FromMilliseconds(1));
        Assert.Null(await TryAcquire("door", TimeSpan.Zero));
        _node.Clock.Advance(TimeToLive);

        await using DistributedLock? next = await TryAcquire("door", TimeSpan.Zero);
        Assert.True(next!.IsValid);
    }

    [Fact]
    public async Task A_new_leader_grants_no_lock_until_those_of_the_former_leader_have_expired()
    {
        LeadForLong(term: 3);
        CatgaResult<LockReply> held =
            await _node.Mediator.SendAsync<LockRequest, LockReply>(new LockRequest(LockAction.Acquire, "door", Guid.NewGuid()));
        _node.Host.Loses();
        _node.Host.Leads(term: 5);

        Assert.Null(await TryAcquire("door", TimeSpan.Zero));
        _node.Clock.Advance(TimeToLive - TimeSpan.FromMilliseconds(1));
        Assert.Null(await TryAcquire("door", TimeSpan.Zero));
        _node.Clock.Advance(TimeSpan.FromMilliseconds(1));

        await using DistributedLock? next = await TryAcquire("door", TimeSpan.Zero);
        Assert.True(next!.FencingToken.Value > held.Value.Token);
    }

    [Fact]
    public async Task A_lock_on_the_node_that_granted_it_survives_a_leader_change()
    {
        LeadForLong(term: 3);
        await using DistributedLock? held = await TryAcquire("door", TimeSpan.Zero);
        _node.Host.Loses();
        _node.Host.Leads(term: 5);
        Requests requests = _node.Services.GetRequiredService<Requests>();

        await PassUntilAsync(() => requests.Batches.Count >= 20);

        Assert.True(held!.IsValid);
        Assert.Null(await TryAcquire("door", TimeSpan.Zero));
    }

    [Fact]
    public async Task A_caller_that_gives_up_leaves_no_lock_behind_when_its_request_arrives_late()
    {
        LeadForLong(term: 3);
        Guid caller = Guid.NewGuid();

        _ = await _node.Mediator.SendAsync<LockRequest, LockReply>(new LockRequest(LockAction.Release, "door", caller));
        CatgaResult<LockReply> late =
            await _node.Mediator.SendAsync<LockRequest, LockReply>(new LockRequest(LockAction.Acquire, "door", caller));

        Assert.False(late.Value.IsHeld);
        await using DistributedLock? next = await TryAcquire("door", TimeSpan.Zero);
        Assert.True(next!.IsValid);
    }

    [Fact]
    public async Task The_leader_has_one_request_from_a_node_on_which_many_callers_wait()
    {
        LeadForLong(term: 3);
        DistributedLock? holder = await TryAcquire("door", TimeSpan.Zero);
        Task<DistributedLock?>[] waiting = [.. Enumerable.Range(0, 50).Select(_ => TryAcquire("door", Minute))];
        Requests requests = _node.Services.GetRequiredService<Requests>();
        Assert.Equal(2, requests.Count(LockAction.Acquire));

        await holder!.DisposeAsync();
        foreach (Task<DistributedLock?> next in waiting)
            await (await next)!.DisposeAsync();

        Assert.Equal(51, requests.Count(LockAction.Acquire));
    }

    [Fact]
    public async Task Callers_that_wait_for_one_lock_do_not_hold_up_those_of_other_locks()
    {
        LeadForLong(term: 3);
        DistributedLock? door = await TryAcquire("door", TimeSpan.Zero);
        DistributedLock? window = await TryAcquire("window", TimeSpan.Zero);
        Task<DistributedLock?> nextAtDoor = TryAcquire("door", Minute);
        Task<DistributedLock?> nextAtWindow = TryAcquire("window", Minute); // The second one that waits.

        await window!.DisposeAsync();
        await PassUntilAsync(() => nextAtWindow.IsCompleted);

        await using DistributedLock? held = await nextAtWindow;
        Assert.True(held!.IsValid);
        await door!.DisposeAsync();
        await using DistributedLock? last = await nextAtDoor;
    }

    [Fact]
    public async Task A_grant_that_may_not_have_been_committed_gives_no_lock()
    {
        LeadForLong(term: 3);
        _node.Host.Proposing = (_, _) => new(new ProposalOutcome.Unknown());

        Assert.Null(await TryAcquire("door", TimeSpan.Zero));
    }

    private Task<DistributedLock?> TryAcquire(string resource, TimeSpan timeout) =>
        _node.Coordinator.Locks.TryAcquireAsync(resource, timeout).InTimeAsync();

    // Makes the node lead for so long that no lock of an earlier leader can be in use.
    private void LeadForLong(long term)
    {
        _node.Host.Leads(term);
        Assert.True(_node.Coordinator.IsLeader);
        _node.Clock.Advance(TimeToLive);
    }

    // Lets time pass in small steps, so that renewals on other threads are never late by much.
    private Task PassUntilAsync(Func<bool> condition) =>
        Poll.AdvanceUntilAsync(_node.Clock.Advance, TimeSpan.FromMilliseconds(20), condition);

    private sealed class Requests
    {
        private readonly ConcurrentBag<LockAction> _actions = [];

        public ConcurrentQueue<LockBatch> Batches { get; } = [];

        public Action? DelayNextReply { get; set; }

        public int Count(LockAction action) => _actions.Count(each => each == action);

        public void Add(LockAction action) => _actions.Add(action);
    }

    private sealed class BatchRecorder(Requests requests) : IPipelineBehavior<LockBatch, LockBatchReply>
    {
        public ValueTask<CatgaResult<LockBatchReply>> HandleAsync<TNext>(
            LockBatch request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<LockBatch, LockBatchReply>
        {
            requests.Batches.Enqueue(request);
            return next.InvokeAsync(request, cancellationToken);
        }
    }

    private sealed class RequestCounter(Requests requests) : IPipelineBehavior<LockRequest, LockReply>
    {
        public async ValueTask<CatgaResult<LockReply>> HandleAsync<TNext>(
            LockRequest request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<LockRequest, LockReply>
        {
            requests.Add(request.Action);
            CatgaResult<LockReply> reply = await next.InvokeAsync(request, cancellationToken);
            (Action? delay, requests.DelayNextReply) = (requests.DelayNextReply, null);
            delay?.Invoke();
            return reply;
        }
    }
}
