using System.Diagnostics;

namespace Catga.Background;

/// <summary>Limits how much work runs concurrently. Waiting work starts in FIFO order.</summary>
/// <param name="findLimit">Returns the limit; null if there is none.</param>
/// <param name="servesEachOrigin">Whether an origin without running work may exceed the limit by one.</param>
internal class ConcurrencyLimit(Func<int?> findLimit, bool servesEachOrigin)
{
    private const int MinReducedLimit = 4;
    private static readonly TimeSpan IncreaseInterval = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly Lazy<int?> _limit = new(findLimit, LazyThreadSafetyMode.PublicationOnly);
    private readonly List<Slot> _waitingSlots = [];
    private readonly HashSet<Slot> _runningSlots = [];
    private (int Limit, long At)? _lastHalving;

    private long Limit => _lastHalving is var (limit, at)
        ? long.Min(_limit.Value!.Value, limit + (long)(Stopwatch.GetElapsedTime(at) / IncreaseInterval))
        : _limit.Value!.Value;

    /// <summary>Lowers the limit to half of the running work. It then rises by one every 30 seconds.</summary>
    /// <returns>The new limit; null if there is too little running work, or no limit.</returns>
    internal int? Halve()
    {
        lock (_lock)
        {
            if (_runningSlots.Count <= MinReducedLimit)
                return null;
            _lastHalving =
                ((int)long.Min(Limit, int.Max(_runningSlots.Count / 2, MinReducedLimit)), Stopwatch.GetTimestamp());
            return _lastHalving.Value.Limit;
        }
    }

    /// <summary>Waits for a slot, which the caller disposes. Returns null if there is no limit.</summary>
    internal ValueTask<IDisposable?> EnterAsync(string origin, CancellationToken cancellationToken) =>
        EnterAsync(origin, kind: null, cancellationToken);

    /// <summary>Waits for a slot. A kind of work that is not running yet may exceed the limit by one.</summary>
    internal async ValueTask<IDisposable?> EnterAsync(string origin, string? kind, CancellationToken cancellationToken)
    {
        if (_limit.Value is null)
            return null;

        Slot slot = new(this, origin, kind);
        lock (_lock)
        {
            if (TryAdmit(slot))
                return slot;

            _waitingSlots.Add(slot);
        }

        await slot.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!cancellationToken.IsCancellationRequested)
            return slot;

        slot.Dispose();
        throw new OperationCanceledException(cancellationToken);
    }

    private bool TryAdmit(Slot slot) =>
        (_runningSlots.Count < Limit || (servesEachOrigin && IsStarved(slot)))
        && _runningSlots.Add(slot) && slot.TrySetResult();

    private bool IsStarved(Slot slot) => _runningSlots.All(each => each.Origin != slot.Origin)
        || (slot.Kind is not null && _runningSlots.Count == Limit && _runningSlots.All(each => each.Kind != slot.Kind));

    private void Leave(Slot slot)
    {
        lock (_lock)
        {
            if (_runningSlots.Remove(slot))
                _waitingSlots.RemoveAll(TryAdmit);
            else
                _waitingSlots.Remove(slot);
        }
    }

    private sealed class Slot(ConcurrencyLimit limit, string origin, string? kind)
        : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), IDisposable
    {
        internal string Origin => origin;

        internal string? Kind => kind;

        public void Dispose() => limit.Leave(this);
    }
}

/// <summary>
/// Limits the pooled connections that the transactions of runs, events and messages use. Work acquires its slot before
/// its timeout starts. Slow handlers in one queue can delay the other origins, but cannot starve them.
/// </summary>
internal sealed class BackgroundConnections(Func<int?> findLimit) : ConcurrencyLimit(findLimit, servesEachOrigin: true);
