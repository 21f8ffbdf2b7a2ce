using System.Diagnostics.CodeAnalysis;
using Catga.Background;
using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Leases;

/// <summary>A lease that this process holds. The heartbeat renews it until it is released or lost.</summary>
[SuppressMessage("Usage", "CA2213", Justification = "The source has no timer, and its token outlives the lease.")]
internal sealed class HeldLease(WorkLease lease, FencingToken token, TimeProvider clock, ILogger logger)
    : IExclusiveWorkPermit
{
    private readonly CancellationTokenSource _lostSource = new();
    private long _confirmedAt = clock.GetTimestamp();
    private bool _isFailing;
    private bool _isOver;

    public CancellationToken Ending => _lostSource.Token;

    internal FencingToken Token => token;

    internal string Resource => lease.Resource;

    internal bool IsOver => Volatile.Read(ref _isOver);

    public async ValueTask DisposeAsync()
    {
        Volatile.Write(ref _isOver, value: true);

        // After a release, the next process need not wait for the lease to expire. If the release fails, it has to.
        using CancellationTokenSource timeout = new(lease.Length, clock);
        await lease.ReleaseAsync(token, timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Makes a heartbeat renew the lease, or detect that another process has taken it.</summary>
    internal void AddRenewal(HeartbeatBatch batch, IReadOnlyList<HeartbeatRow> rows, long start)
    {
        batch.Write(lease.CreateRenewal(batch.Context, token));
        batch.Then(_ =>
        {
            if (rows.Any(row => row.Name == Resource && row.Token == token.Value && row.Time is not null))
                (_confirmedAt, _isFailing) = (start, false);
            else
                Lose();
            return Task.CompletedTask;
        });
    }

    internal void RecordFailure(Exception failure, bool waitsForPooler)
    {
        if (!Interlocked.Exchange(ref _isFailing, value: true))
            WorkLeaseLog.RenewalFailed(logger, failure, Resource);

        // Clocks can run at different speeds, so this process gives the lease up before another one takes over. But in
        // a full pooler, the other processes wait too, and the repeated work would fill the pooler again.
        if (lease.StopsIfRenewalFails && !waitsForPooler && clock.GetElapsedTime(_confirmedAt) > lease.Length * 0.75)
            Lose();
    }

    // The heartbeat must not wait for the cancellation callbacks of the leased work.
    private void Lose()
    {
        if (Interlocked.Exchange(ref _isOver, value: true))
            return;
        WorkLeaseLog.Lost(logger, Resource);
        _ = _lostSource.CancelAsync();
    }
}
