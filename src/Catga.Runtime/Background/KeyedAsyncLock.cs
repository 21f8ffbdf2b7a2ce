namespace Catga.Background;

/// <summary>An asynchronous lock for each key, which callers acquire in first-in, first-out order.</summary>
internal sealed class KeyedAsyncLock<TKey>
    where TKey : notnull
{
    // The holder of each key, followed by the callers that wait for it.
    private readonly Dictionary<TKey, LinkedList<Ticket>> _queues = [];

    /// <summary>Queues the caller, which must dispose the ticket even if it stops waiting.</summary>
    internal Ticket Enqueue(TKey key)
    {
        lock (_queues)
        {
            if (!_queues.TryGetValue(key, out LinkedList<Ticket>? queue))
                _queues[key] = queue = [];
            return new(_queues, queue, key);
        }
    }

    internal Ticket? FindHolder(TKey key)
    {
        lock (_queues)
            return _queues.GetValueOrDefault(key)?.First!.Value;
    }

    /// <summary>A position in the queue of a key. Disposing it releases the lock, or leaves the queue.</summary>
    internal sealed class Ticket : IDisposable
    {
        private readonly Dictionary<TKey, LinkedList<Ticket>> _queues;
        private readonly LinkedListNode<Ticket> _node;
        private readonly TaskCompletionSource? _acquired;

        internal Ticket(Dictionary<TKey, LinkedList<Ticket>> queues, LinkedList<Ticket> queue, TKey key)
        {
            // A waiting caller must not continue on the thread that releases the lock.
            _acquired = queue.Count == 0 ? null : new(TaskCreationOptions.RunContinuationsAsynchronously);
            (_queues, _node, Key) = (queues, queue.AddLast(this), key);
        }

        internal TKey Key { get; }

        /// <summary>Completes when all earlier tickets for the key are disposed.</summary>
        internal Task Acquired => _acquired?.Task ?? Task.CompletedTask;

        /// <summary>The number of callers that wait while this ticket holds the lock.</summary>
        internal int WaitingCount => _node.List!.Count - 1;

        /// <summary>Waits for <see cref="Acquired"/>, and returns whether that has completed in time.</summary>
        internal async ValueTask<bool> WaitAsync(
            TimeSpan timeout, TimeProvider clock, CancellationToken cancellationToken)
        {
            if (Acquired.IsCompleted)
                return true;

            using TimeLimit limit = new(timeout, clock, cancellationToken);
            await Acquired.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            return Acquired.IsCompleted;
        }

        public void Dispose()
        {
            lock (_queues)
            {
                if (_node.List is not { } queue)
                    return;

                queue.Remove(_node);
                if (queue.First is { } next)
                    next.Value._acquired?.TrySetResult();
                else
                    _queues.Remove(Key);
            }
        }
    }
}
