using Catga.Cluster.Locks;
using Catga.TestKit.Clocks;

namespace Catga.Cluster.Tests.Locks;

/// <summary>
/// Runs the real lock tables and held locks in virtual time. Messages are delayed, lost or duplicated, processes
/// freeze, and leaders change quickly. The seed determines the whole history.
/// </summary>
public sealed class LockSimulationTests
{
    [Fact]
    public void There_are_never_two_holders_and_tokens_never_decrease() => Simulate(seeds: 150);

    private static void Simulate(int seeds)
    {
        History[] histories = [.. Enumerable.Range(1, seeds).Select(seed => new History(seed).Run())];

        // Without such cases, the histories would prove nothing.
        int once = histories.Sum(history => history.Outlived.Count(leaders => leaders >= 1));
        int twice = histories.Sum(history => history.Outlived.Count(leaders => leaders >= 2));
        Assert.True(twice > seeds / 10, $"Only {twice} locks have outlived two leaders.");
        TestContext.Current.SendDiagnosticMessage(
            $"{histories.Sum(history => history.Outlived.Count())} locks; {once} outlived a leader, {twice} two");
    }

#pragma warning disable CA5394 // The seed must repeat the history.
    private sealed class History(int seed)
    {
        private const int Steps = 1200;

        private static readonly LockOptions Options = new();
        private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

        private readonly Random _random = new(seed);
        private readonly FakeTimeProvider _clock = new();
        private readonly PriorityQueue<Action, int> _network = new();
        private readonly List<Caller> _all = [];
        private readonly Caller[] _callers = [new(), new(), new()];
        private LockTable? _leader;
        private int _term;
        private int _now;
        private long _drawn;
        private long _newest;

        /// <summary>For each lock, how many leaders after the first one have renewed it.</summary>
        public IEnumerable<int> Outlived => _all.Select(caller => caller.Terms.Count - 1);

        public History Run()
        {
            for (; _now < Steps; _now++)
            {
                _clock.Advance(Step);
                ChangeLeader();
                for (int node = 0; node < _callers.Length; node++)
                    Act(node);
                while (_network.TryPeek(out _, out int due) && due <= _now)
                {
                    _network.Dequeue()();
                    Check();
                }
            }

            return this;
        }

        // The engine ends one leadership before the next begins. A new leader is the most likely to be replaced.
        private void ChangeLeader()
        {
            if (_leader is null && Chance(10))
                (_leader, _term) = (new LockTable(Options.TimeToLive, _clock.GetTimestamp(), _clock), _term + 1);
            else if (_leader is not null && Chance(_leader.IsInGracePeriod ? 150 : 200))
                _leader = null;
        }

        private void Act(int node)
        {
            Caller caller = _callers[node];
            if (Chance(400))
                caller.PausedUntil = _now + _random.Next(200);
            if (_now < caller.PausedUntil || !Chance(8))
                return;

            if (caller.Held is { IsValid: false } || Chance(caller.Held is null ? 60 : 12))
            {
                caller.HasLeft = true;
                Send(caller, LockAction.Release);
                _callers[node] = new Caller { IsOfEarlierRelease = Chance(4) };
            }
            else
            {
                Send(caller, caller.Held is null ? LockAction.Acquire : LockAction.Renew);
            }
        }

        private void Send(Caller caller, LockAction action)
        {
            long token = caller.IsOfEarlierRelease ? 0 : caller.Held?.FencingToken.Value ?? 0;
            LockRequest request = new(action, "door", caller.Id, Token: token);
            long askedAt = _clock.GetTimestamp();
            Travel(() => Serve(caller, request, askedAt));
        }

        private void Serve(Caller caller, LockRequest request, long askedAt)
        {
            (LockTable? table, int term) = (_leader, _term);
            if (table is null)
                return;

            if (request.Action == LockAction.Release)
            {
                table.Release(request);
            }
            else if (request.Action == LockAction.Renew)
            {
                // A rejected renewal is not reported, so the holder relies on its lock for as long as it can.
                if (table.TryRenew(request))
                    Travel(() => Extend(caller, askedAt, term));
            }
            else if (table.TimeUntilGrant(table.Enter(request), caller.Id) <= TimeSpan.Zero)
            {
                Travel(() => Grant(caller, askedAt, term));
            }
        }

        // Issuing the token also takes time, and succeeds only if the leader has not changed.
        private void Grant(Caller caller, long askedAt, int term)
        {
            if (_leader is null || term != _term)
                return;

            FencingToken token = new(++_drawn);
            Travel(() =>
            {
                if (caller.Held is not null || caller.HasLeft)
                    return;
                caller.Held = new LockLease("door", token, Options.TimeToRely, askedAt, caller, _clock, _clock);
                caller.Terms.Add(term);
                _all.Add(caller);
            });
        }

        private static void Extend(Caller caller, long askedAt, int term)
        {
            caller.Held!.Extend(askedAt);
            if (caller.Held.IsValid)
                caller.Terms.Add(term);
        }

        private void Travel(Action arrive)
        {
            for (int copies = Chance(20) ? 0 : Chance(10) ? 2 : 1; copies > 0; copies--)
                _network.Enqueue(arrive, _now + _random.Next(Chance(6) ? 300 : 3));
        }

        private void Check()
        {
            long[] tokens =
            [
                .. from caller in _callers
                   where caller.Held is { IsValid: true }
                   select caller.Held!.FencingToken.Value,
            ];
            if (tokens.Length > 1 || tokens.Any(token => token < _newest))
                Assert.Fail($"Seed {seed}, step {_now}: {string.Join(" and ", tokens)} hold the lock after {_newest}.");
            _newest = tokens.Append(_newest).Max();
        }

        private bool Chance(int oneIn) => _random.Next(oneIn) == 0;
    }

    /// <summary>One attempt to get the lock. The history sends its renewals.</summary>
    private sealed class Caller : ILockGrant
    {
        public Guid Id { get; } = Guid.NewGuid();

        public HashSet<int> Terms { get; } = [];

        public bool IsOfEarlierRelease { get; init; }

        public LockLease? Held { get; set; }

        public int PausedUntil { get; set; }

        public bool HasLeft { get; set; }

        public ValueTask ReleaseAsync() => default;

        public void Lose(CancellationTokenSource lost) => lost.Cancel();
    }
}
