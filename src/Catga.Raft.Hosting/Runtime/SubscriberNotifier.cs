namespace Catga.Raft.Hosting.Runtime;

/// <summary>
/// Calls subscribers on the thread pool. Each subscriber gets one call at a time, in order, and does not wait for the
/// others. A slow subscriber gets either all changes or only the newest one.
/// </summary>
internal sealed class SubscriberNotifier<T>(bool keepsAll, ILogger logger)
{
    private readonly Lock _lock = new();
    private Subscriber[] _all = [];

    public bool IsEmpty => Volatile.Read(ref _all).Length == 0;

    public IDisposable Add(Action<T> changed)
    {
        Subscriber subscriber = new(this, changed);
        lock (_lock)
            _all = [.. _all, subscriber];
        return subscriber;
    }

    public void Publish(T news)
    {
        foreach (Subscriber subscriber in Volatile.Read(ref _all))
            subscriber.Post(news);
    }

    private void Remove(Subscriber subscriber)
    {
        lock (_lock)
            _all = [.. _all.Where(one => one != subscriber)];
    }

    private sealed class Subscriber(SubscriberNotifier<T> owner, Action<T> changed) : IDisposable, IThreadPoolWorkItem
    {
        private readonly Lock _lock = new();
        private readonly Queue<T> _waitingItems = new();
        private bool _isRunning;
        private bool _isDisposed;

        public void Post(T news)
        {
            lock (_lock)
            {
                if (!owner.KeepsAll)
                    _waitingItems.Clear();
                _waitingItems.Enqueue(news);
                if (_isRunning)
                    return;
                _isRunning = true;
            }

            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }

        public void Execute()
        {
            while (TryTake(out T? news))
                Invoke(news);
        }

        public void Dispose()
        {
            lock (_lock)
                _isDisposed = true;
            owner.Remove(this);
        }

        private bool TryTake([System.Diagnostics.CodeAnalysis.MaybeNullWhen(false)] out T news)
        {
            lock (_lock)
            {
                _isRunning = _waitingItems.TryDequeue(out news) && !_isDisposed;
                return _isRunning;
            }
        }

        private void Invoke(T news)
        {
            try
            {
                changed(news);
            }
#pragma warning disable CA1031 // An exception of a subscriber must not affect the node.
            catch (Exception exception)
#pragma warning restore CA1031
            {
                HostLog.SubscriberFailed(owner.Logger, exception);
            }
        }
    }

    private bool KeepsAll => keepsAll;

    private ILogger Logger => logger;
}
