using System.Diagnostics.CodeAnalysis;

namespace Catga.Background;

/// <summary>Limits how much work runs at a time, and detects when more arrives than can begin in time.</summary>
/// <remarks>
/// Like CoDel, it judges by the waiting time and not by the length of the queue. A burst is therefore admitted whole,
/// and only a lasting excess is refused.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
internal sealed class SlotQueue(int slots, TimeProvider clock)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _slots = new(slots);
    private readonly LinkedList<(long ArrivedAt, long TakenBefore)> _waiting = [];
    private long _takenCount;

    /// <summary>Whether the oldest caller has waited too long, and a new one would too.</summary>
    internal bool IsOverloaded
    {
        get
        {
            lock (_waiting)
            {
                if (_waiting.First?.Value is not var (arrivedAt, takenBefore))
                    return false;

                TimeSpan waited = clock.GetElapsedTime(arrivedAt);
                long served = long.Max(Volatile.Read(ref _takenCount) - takenBefore, slots);
                return waited > MaxWait && waited * _waiting.Count / served > MaxWait;
            }
        }
    }

    /// <summary>Waits for a slot, which the caller must release.</summary>
    /// <param name="maxStandstill">How long to wait if no caller at all gets a slot.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>False after such a standstill.</returns>
    internal async ValueTask<bool> TakeAsync(TimeSpan maxStandstill, CancellationToken cancellationToken)
    {
        Task<bool> taking = _slots.WaitAsync(maxStandstill, cancellationToken);
        bool isTaken = taking.IsCompleted
            ? await taking.ConfigureAwait(false)
            : await QueueAsync(taking, maxStandstill, cancellationToken).ConfigureAwait(false);
        if (isTaken)
            Interlocked.Increment(ref _takenCount);
        return isTaken;
    }

    internal void Release() => _slots.Release();

    private async Task<bool> QueueAsync(Task<bool> taking, TimeSpan maxStandstill, CancellationToken cancellationToken)
    {
        long seen = Volatile.Read(ref _takenCount);
        LinkedListNode<(long, long)> place;
        lock (_waiting)
            place = _waiting.AddLast((clock.GetTimestamp(), seen));
        try
        {
            while (!await taking.ConfigureAwait(false))
            {
                if (seen == (seen = Volatile.Read(ref _takenCount)))
                    return false;
                taking = _slots.WaitAsync(maxStandstill, cancellationToken);
            }

            return true;
        }
        finally
        {
            lock (_waiting)
                _waiting.Remove(place);
        }
    }
}
