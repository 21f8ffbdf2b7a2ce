using Catga.Cluster.Locks;
using Catga.Cluster.Tests.Fakes;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Locks;

/// <summary>A node has just become the leader, and holders on other nodes renew the locks of the former one.</summary>
public sealed class LockRenewalAfterLeaderChangeTests : IAsyncDisposable
{
    private static readonly TimeSpan TimeToLive = new LockOptions().TimeToLive;

    private readonly NodeWithFakeRaft _node = new();
    private readonly LockRequest _renewal = new(LockAction.Renew, "door", Guid.NewGuid(), Node: "far", Token: 7);

    public LockRenewalAfterLeaderChangeTests()
    {
        _node.Host.Leads(term: 3);
        Assert.True(_node.Coordinator.IsLeader);
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task A_holder_reclaims_its_lock_ahead_of_callers_that_wait()
    {
        LockRequest waiting = new(LockAction.Acquire, "door", Guid.NewGuid());
        _node.Clock.Advance(TimeToLive / 2);
        Assert.False(await IsHeldAsync(waiting));

        Assert.True(await IsHeldAsync(_renewal));

        _node.Clock.Advance(TimeToLive / 2);
        Assert.False(await IsHeldAsync(waiting));
        Assert.True(await IsHeldAsync(_renewal));
    }

    [Fact]
    public async Task Of_two_holders_that_reclaim_a_lock_the_greater_token_wins_in_either_order()
    {
        LockRequest later = _renewal with { Holder = Guid.NewGuid(), Token = 8 };

        Assert.True(await IsHeldAsync(_renewal));
        Assert.True(await IsHeldAsync(later));
        Assert.False(await IsHeldAsync(_renewal));
    }

    [Fact]
    public async Task Reclaiming_a_lock_after_the_grace_period_is_rejected()
    {
        _node.Clock.Advance(TimeToLive);

        Assert.False(await IsHeldAsync(_renewal));
    }

    [Fact]
    public async Task A_renewal_without_a_token_does_not_reclaim_its_lock() =>
        Assert.False(await IsHeldAsync(_renewal with { Token = 0 }));

    [Fact]
    public async Task A_leader_renews_locks_while_it_waits_to_hand_leadership_over()
    {
        using IDisposable work = _node.Coordinator.Status.LeadershipTerm!.DelayHandOver();
        _ = _node.Coordinator.HandOverAsync(cancellationToken: TestContext.Current.CancellationToken).AsTask();
        Assert.False(_node.Coordinator.IsLeader);

        Renewals answer = _node.Services.GetRequiredService<LockService>().Renew(new([_renewal], AskedAt: 1));

        Assert.Equal([_renewal.Holder], answer.Holders);
    }

    [Fact]
    public async Task The_log_says_why_a_free_lock_is_not_granted_during_the_grace_period()
    {
        Assert.Null(await _node.Coordinator.Locks.TryAcquireAsync("door", TimeSpan.Zero).InTimeAsync());

        Assert.Contains(_node.Log.Lines, line => line.StartsWith("Warning: The lock door", StringComparison.Ordinal)
            && line.Contains("A new leader grants no locks for 00:00:05", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_lock_that_somebody_else_holds_is_refused_without_a_warning()
    {
        _node.Clock.Advance(TimeToLive / 2);
        Assert.True(await IsHeldAsync(_renewal));
        _node.Clock.Advance(TimeToLive / 2);

        Assert.Null(await _node.Coordinator.Locks.TryAcquireAsync("door", TimeSpan.Zero).InTimeAsync());

        Assert.DoesNotContain(_node.Log.Lines, line => line.Contains("door", StringComparison.Ordinal));
    }

    private async Task<bool> IsHeldAsync(LockRequest request) => request.Action == LockAction.Renew
        ? (await _node.Mediator.SendAsync<LockBatch, LockBatchReply>(
            new(request.Action, request.Node!, [new(request.Resource, request.Holder, request.Token)]))).Value.Refused is []
        : (await _node.Mediator.SendAsync<LockRequest, LockReply>(request)).Value.IsHeld;
}
