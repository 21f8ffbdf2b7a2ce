namespace Catga.Raft.Hosting.Runtime;

/// <summary>A thread that executes work items one after the other. It passes exceptions to a callback.</summary>
internal sealed class SerialThread
{
    private readonly object _gate = new();
    private readonly Action<Exception> _onFailure;
    private readonly TimeProvider _clock;
    private readonly Thread _thread;
    private Queue<Action> _waitingWork = new();
    private bool _isEnding;
    private volatile bool _isAbandoned;
    private long _begunAt;

    public SerialThread(string name, Action<Exception> failed, TimeProvider clock)
    {
        _onFailure = failed;
        _clock = clock;
        _thread = new Thread(Run) { Name = name, IsBackground = true };
        _thread.Start();
    }

    /// <summary>How long the current work item has been running; zero if there is none.</summary>
    public TimeSpan BusyFor =>
        Volatile.Read(ref _begunAt) is not 0 and var begunAt ? _clock.GetElapsedTime(begunAt) : TimeSpan.Zero;

    /// <summary>Queues a work item. Ignored after the thread has begun to end.</summary>
    public void Post(Action work)
    {
        lock (_gate)
        {
            if (_isEnding)
                return;

            _waitingWork.Enqueue(work);
            if (_waitingWork.Count == 1)
                Monitor.Pulse(_gate);
        }
    }

    /// <summary>Executes the queued work items, and ends the thread.</summary>
    public void End()
    {
        Close();
        if (Thread.CurrentThread != _thread)
            _thread.Join();
    }

    /// <summary>Ends the thread without executing the queued work items.</summary>
    public void Abandon()
    {
        _isAbandoned = true;
        Close();
    }

    private void Close()
    {
        lock (_gate)
        {
            _isEnding = true;
            Monitor.Pulse(_gate);
        }
    }

    private void Run()
    {
        Queue<Action> taken = new();
        while (Take(ref taken))
        {
            while (taken.TryDequeue(out Action? work))
            {
                if (!_isAbandoned)
                    Execute(work);
            }
        }
    }

    private void Execute(Action work)
    {
        Volatile.Write(ref _begunAt, _clock.GetTimestamp());
        try
        {
            work();
        }
#pragma warning disable CA1031 // The owner of the thread decides how to continue after any exception.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            _onFailure(exception);
        }
        finally
        {
            Volatile.Write(ref _begunAt, 0);
        }
    }

    private bool Take(ref Queue<Action> taken)
    {
        lock (_gate)
        {
            while (_waitingWork.Count == 0 && !_isEnding)
                Monitor.Wait(_gate);
            (_waitingWork, taken) = (taken, _waitingWork);
            return taken.Count > 0;
        }
    }
}
