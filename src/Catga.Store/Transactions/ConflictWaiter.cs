namespace Catga.Store.Transactions;

/// <summary>Decides when the attempts of one transaction enter, wait in and leave the queue.</summary>
/// <param name="queue">The queue.</param>
/// <param name="maxDuration">How long a handler can keep a turn.</param>
/// <param name="maxWait">How long the transaction can wait in total. After that, it ignores the queue.</param>
/// <param name="clock">A clock that advances by itself, because handlers can wait for each other.</param>
internal sealed class ConflictWaiter(ConflictQueue queue, TimeSpan maxDuration, TimeSpan maxWait, TimeProvider clock)
    : IDisposable
{
    private ConflictQueue.Entry? _turn;
    private ITimer? _expiry;
    private long _handlerStart;
    private TimeSpan _handlerDuration;
    private TimeSpan _remainingWait = maxWait;

    internal bool IsQueued => _turn is { Ended.Task.IsCompleted: false };

    public void Dispose()
    {
        _expiry?.Dispose();
        Leave();
    }

    internal void OnHandlerStarting()
    {
        _handlerStart = clock.GetTimestamp();
        if (IsQueued)
        {
            _expiry = clock.CreateTimer(
                turn => queue.Leave((ConflictQueue.Entry)turn!), _turn, maxDuration, Timeout.InfiniteTimeSpan);
        }
    }

    internal void OnHandlerReturned()
    {
        _expiry?.Dispose();
        _handlerDuration = clock.GetElapsedTime(_handlerStart);
    }

    /// <summary>Queues the next attempt, unless the handler is so slow that its turn would only delay others.</summary>
    internal void OnConflict(CommitCommand command)
    {
        if (_handlerDuration < maxDuration && _remainingWait > TimeSpan.Zero)
            _turn = queue.Enter(_turn, command);
        else
            Leave();
    }

    /// <summary>Queues a commit that would overtake a waiting transaction. Returns false if it can proceed.</summary>
    internal bool TryYield(CommitCommand command)
    {
        if (IsQueued || command.Writes.Count == 0 || _remainingWait <= TimeSpan.Zero || !queue.ConflictsWith(command))
            return false;

        _turn = queue.Enter(_turn, command);
        return true;
    }

    /// <summary>Waits until the turn begins. Returns immediately if the transaction is not in the queue.</summary>
    internal async ValueTask WaitAsync(CancellationToken cancellationToken)
    {
        while (_turn is not null && queue.FindPredecessor(_turn) is { } predecessor)
        {
            long start = clock.GetTimestamp();
            Task waiting = predecessor.Ended.Task.WaitAsync(_remainingWait, clock, cancellationToken);
            await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            _remainingWait = waiting.IsFaulted ? TimeSpan.Zero : _remainingWait - clock.GetElapsedTime(start);
            if (_remainingWait <= TimeSpan.Zero)
                Leave();
        }
    }

    private void Leave()
    {
        if (_turn is not null)
            queue.Leave(_turn);
    }
}
