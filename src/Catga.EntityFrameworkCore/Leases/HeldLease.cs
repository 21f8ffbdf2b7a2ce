using System.Diagnostics.CodeAnalysis;
using Catga.Background;
using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Leases;

/// <summary>A lease that this process has taken. The heartbeat renews it until it is given back or lost.</summary>
[SuppressMessage("Usage", "CA2213", Justification = "The source has no timer, and its token outlives the lease.")]
internal sealed class HeldLease(WorkLease lease, FencingToken token, TimeProvider clock, ILogger logger) : IWorkPermit
{
    private readonly CancellationTokenSource _lost = new();
    private long _confirmed = clock.GetTimestamp();
    private bool _isOver;

    public CancellationToken Ending => _lost.Token;

    internal FencingToken Token => token;

    internal string Resource => lease.Resource;

    internal bool IsOver => Volatile.Read(ref _isOver);

    public async ValueTask DisposeAsync()
    {
        Volatile.Write(ref _isOver, value: true);

        // The next process need not wait for the end of the lease. If the database does not answer, it has to.
        using CancellationTokenSource timeout = new(lease.Length, clock);
        await lease.ReleaseAsync(token, timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Lets a beat renew the lease, or find that another process has taken it.</summary>
    internal void AddRenewal(BeatBatch beat, IReadOnlyList<HeartbeatRow> rows, long start)
    {
        beat.Write(lease.CreateRenewal(beat.Context, token));
        beat.Then(_ =>
        {
            if (rows.Any(row => row.Name == Resource && row.Token == token.Value && row.Time is not null))
                _confirmed = start;
            else
                Lose();
            return Task.CompletedTask;
        });
    }

    internal void NoteFailure(Exception failure, bool waitsForPooler)
    {
        WorkLeaseLog.RenewalFailed(logger, failure, Resource);

        // The clocks of two processes can run at different speeds, so this one ends before another one takes over.
        // But in a full pooler, the other processes wait too, and the repeated work would fill the pooler again.
        if (lease.EndsInSilence && !waitsForPooler && clock.GetElapsedTime(_confirmed) > lease.Length * 0.75)
            Lose();
    }

    // The heartbeat must not wait for the callbacks of the work.
    private void Lose()
    {
        if (Interlocked.Exchange(ref _isOver, value: true))
            return;
        WorkLeaseLog.Lost(logger, Resource);
        _ = _lost.CancelAsync();
    }
}
