namespace Catga.Jobs.Running;

/// <summary>Wakes the scheduler of this process when there may be something to do.</summary>
internal sealed class JobSignal
{
    private int _isStoreChanged = 1;

    internal ChangeSignal Changed { get; } = new();

    /// <summary>Wakes the scheduler, and tells it to look into the store.</summary>
    internal void SetStoreChanged()
    {
        Volatile.Write(ref _isStoreChanged, 1);
        Changed.Fire();
    }

    /// <summary>Returns whether the store was changed since the last call.</summary>
    internal bool TakeStoreChanged() => Interlocked.Exchange(ref _isStoreChanged, 0) == 1;
}
