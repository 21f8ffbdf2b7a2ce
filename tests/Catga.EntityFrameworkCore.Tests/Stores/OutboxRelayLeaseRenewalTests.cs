using System.Data.Common;
using Catga.EntityFrameworkCore.Leases;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Tests.Databases;
using Catga.TestKit.Clocks;
using Catga.TestKit.Databases;
using Catga.TestKit.Waiting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Tests.Stores;

/// <summary>A relay that stops in the middle of its work can publish duplicates, so it must not give up its lease needlessly.</summary>
public sealed class OutboxRelayLeaseRenewalTests(DatabaseServersFixture servers) : IDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private readonly RecordingLoggerProvider _log = new();
    private readonly BeforeOpening _opening = new();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task A_renewal_that_has_waited_for_other_writers_keeps_the_lease()
    {
        await using DatabaseTestApplication shop = CreateShop();
        WorkLease lease = shop.Get<WorkLease>();
        await using HeldLease held = (await lease.TakeOrWaitAsync(TimeSpan.Zero, TestToken))!;
        _opening.Once(() => _clock.Advance(lease.Length));

        await RenewAsync(lease, held);

        Assert.False(held.Ending.IsCancellationRequested);
    }

    [Fact]
    public async Task The_log_says_that_another_process_has_taken_the_lease()
    {
        await using DatabaseTestApplication shop = CreateShop();
        WorkLease lease = shop.Get<WorkLease>();
        await using HeldLease held = (await lease.TakeOrWaitAsync(TimeSpan.Zero, TestToken))!;
        await shop.ReadAsync(context => context.Set<FenceRow>()
            .ExecuteUpdateAsync(fence => fence.SetProperty(row => row.Token, row => row.Token + 1), TestToken));

        await RenewAsync(lease, held);

        Assert.True(held.Ending.IsCancellationRequested);
        Assert.Single(_log, line => line.Contains("lost the lease for 'outbox'", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_lease_ends_when_renewals_have_failed_for_three_quarters_of_it()
    {
        await using DatabaseTestApplication shop = CreateShop();
        WorkLease lease = shop.Get<WorkLease>();
        await using HeldLease held = (await lease.TakeOrWaitAsync(TimeSpan.Zero, TestToken))!;
        List<bool> hasEnded = [];

        for (int renewal = 0; renewal < 4; renewal++)
        {
            _opening.Once(() => throw new IOException("The database is away."));
            await RenewAsync(lease, held);
            hasEnded.Add(held.Ending.IsCancellationRequested);
        }

        Assert.Equal([false, false, false, true], hasEnded);
    }

    private DatabaseTestApplication CreateShop() => DatabaseTestApplication.Create(
        servers,
        DatabaseKind.Sqlite,
        _clock,
        _opening,
        services => services.AddOutboxRelay().AddLogging(logging => logging.AddProvider(_log)));

    private Task RenewAsync(WorkLease lease, HeldLease held)
    {
        _clock.Advance(lease.RenewalInterval);
        return Poll.UntilAsync(
            "the next renewal waits, or the lease has ended",
            () => Task.FromResult(_clock.ActiveTimers > 0 || held.Ending.IsCancellationRequested));
    }

    private sealed class BeforeOpening : DbConnectionInterceptor
    {
        private Action? _next;

        internal void Once(Action action) => Volatile.Write(ref _next, action);

        public override ValueTask<InterceptionResult> ConnectionOpeningAsync(
            DbConnection connection,
            ConnectionEventData eventData,
            InterceptionResult result,
            CancellationToken cancellationToken = default)
        {
            Interlocked.Exchange(ref _next, null)?.Invoke();
            return new(result);
        }
    }
}
