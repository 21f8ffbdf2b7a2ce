using Catga.Cluster.Leases;
using Catga.Cluster.Engines;
using Catga.Cluster.Locks;
using Catga.TestKit.Clocks;

namespace Catga.Cluster.Database.Tests.Leases;

/// <summary>
/// Runs the product's election, lock table and held locks in virtual time. Node b holds a lock, and the leader a
/// freezes, crashes, loses the store or loses b. Whoever leads tries to grant the lock to a rival all the time.
/// </summary>
[Trait("Suite", "Extended")]
public sealed class LockExpirySimulationTests
{
    private static readonly LockOptions Options = new();
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);

    [Theory]
    [InlineData(3)]
    [InlineData(6)]
    [InlineData(9)]
    [InlineData(60)]
    public async Task A_holder_keeps_its_lock_however_long_the_leader_freezes(int seconds)
    {
        for (int offset = 0; offset < 15; offset++)
        {
            History history = await History.StartAsync();
            await history.PassAsync(Step * offset);

            await history.PassAsync(TimeSpan.FromSeconds(seconds), isFrozen: true);
            await history.PassAsync(TimeSpan.FromSeconds(15));

            Assert.True(history.Held.IsValid, $"The lock was lost with the offset {offset}.");
        }
    }

    [Fact]
    public async Task The_lock_of_a_holder_that_cannot_reach_a_running_leader_expires_after_its_time_to_live()
    {
        History history = await History.StartAsync();

        await history.PassAsync(Options.TimeToLive, isSeparated: true);

        Assert.True(history.HasRival);
    }

    [Fact]
    public async Task No_leader_grants_a_lock_that_is_still_valid()
    {
        // Without both outcomes, the histories would prove nothing.
        Assert.InRange(await CountRivalsAsync(hasBug: false), 30, 270);
    }

    [Fact]
    public async Task The_simulation_finds_a_leader_that_ignores_its_own_silence() => Assert.Contains(
        "Two callers",
        (await Assert.ThrowsAnyAsync<Xunit.Sdk.XunitException>(() => CountRivalsAsync(hasBug: true))).Message,
        StringComparison.Ordinal);

#pragma warning disable CA5394 // The seed must repeat the history.
    private static async Task<int> CountRivalsAsync(bool hasBug)
    {
        int rivals = 0;
        for (int seed = 0; seed < 300; seed++)
        {
            Random random = new(seed);
            History history = await History.StartAsync(hasBug: hasBug);
            for (int fault = 0; fault < 5 && !history.HasRival; fault++)
            {
                history.Leader.Store.IsAway = random.Next(5) == 0;
                await history.PassAsync(Step * random.Next(32), isFrozen: random.Next(2) == 0, isSeparated: random.Next(2) == 0);
            }

            rivals += history.HasRival ? 1 : 0;
        }

        return rivals;
    }
#pragma warning restore CA5394

    private sealed class History : ILockGrant
    {
        private readonly LeaseElectionTestCluster _nodes;
        private readonly LockRequest _renewal = new(LockAction.Renew, "lock", Guid.NewGuid(), Token: 1);
        private (long Term, LockTable Locks)? _table;
        private int _steps;

        private History()
        {
            MemoryLeases store = new();
            _nodes = new([store, store, store]);
        }

        public Voter Leader => _nodes.Voters[0];

        public LockLease Held { get; private set; } = null!;

        public bool HasRival { get; private set; }

        public bool IsBatched => true;

        private bool HasBug { get; init; }

        private FakeTimeProvider Clock => _nodes.Clock;

        public static async Task<History> StartAsync(bool hasBug = false)
        {
            History history = new() { HasBug = hasBug };
            Assert.Same(history.Leader, await history._nodes.ElectAsync());
            history.FindTable(history.Leader);
            await history._nodes.PassAsync(Options.TimeToLive);
            Assert.True(history.FindTable(history.Leader).TryTake(history._renewal with { Action = LockAction.Acquire }));
            history.Held = new(
                "lock", new(1), Options.TimeToRely, history.Clock.GetTimestamp(), history, history.Clock, history.Clock);
            await history.Leader.Node.ProveAsync(needsVersion: true, TestContext.Current.CancellationToken);
            await history.PassAsync(Options.TimeToLive);
            return history;
        }

        public async Task PassAsync(TimeSpan duration, bool isFrozen = false, bool isSeparated = false)
        {
            for (TimeSpan passed = TimeSpan.Zero; passed < duration; passed += Step)
            {
                Clock.Advance(Step);
                Voter[] awake = [.. _nodes.Voters.Skip(isFrozen ? 1 : 0)];

                // The rival goes first, so that a leader that has just resumed has not run a pass yet.
                if (Array.Find(awake, voter => voter.Leadership is not null) is { } leader)
                    Serve(FindTable(leader), renews: ++_steps % 3 == 0 && !isSeparated);
                else
                    _steps++;
                foreach (Voter voter in awake.Where(voter => (_steps + voter.Name[0]) % 5 == 0))
                    await voter.PollAsync();

                long askedAt = Clock.GetTimestamp();
                if (Held.IsOverdue && await _nodes.Voters[1].Node.ConfirmSilenceAsync(CancellationToken.None) is { } within)
                    Held.ExtendDuringSilence(askedAt, within);
            }
        }

        public ValueTask ReleaseAsync() => default;

        public void Lose(CancellationTokenSource lost) => lost.Cancel();

        private void Serve(LockTable table, bool renews)
        {
            HasRival |= table.TryTake(new(LockAction.Acquire, "lock", Guid.NewGuid()));
            Assert.False(HasRival && Held.IsValid, "Two callers hold the lock.");
            if (renews && Held.IsValid && table.TryRenew(_renewal))
                Held.Extend(Clock.GetTimestamp());
        }

        private LockTable FindTable(Voter leader)
        {
            long term = leader.Leadership!.Value.Term;
            if (_table?.Term != term)
                _table = (term, new(Options.TimeToLive, Clock.GetTimestamp(), Clock, HasBug ? null : new Watcher(leader.Node)));
            return _table.Value.Locks;
        }
    }

    private sealed class Watcher(LeaseLeaderElector node) : IExtendsLocksDuringElection
    {
        public void OnLocksInUse(TimeSpan timeToLive) => node.RenewalGaps.OnLocksInUse(timeToLive);

        public TimeSpan CountAgainstLock(TimeSpan sinceRenewal) => node.RenewalGaps.CountAgainstLock(sinceRenewal);

        public Task<TimeSpan?> ConfirmSilenceAsync() => node.ConfirmSilenceAsync(CancellationToken.None);
    }

    private sealed class MemoryLeases : ILeaseStore
    {
        private readonly Dictionary<string, LeaseRecord> _records = new(StringComparer.Ordinal);

        public Task<IReadOnlyList<LeaseRecord>> ReadAsync(CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyList<LeaseRecord>>([.. _records.Values]);

        public Task<bool> TryChangeAsync(LeaseRecord? seen, LeaseRecord? next, CancellationToken cancellationToken)
        {
            string name = (seen ?? next)!.Name;
            if (_records.GetValueOrDefault(name)?.Version != seen?.Version)
                return Task.FromResult(false);
            if (next is null)
                _records.Remove(name);
            else
                _records[name] = next;
            return Task.FromResult(true);
        }
    }
}
