using System.Collections.Concurrent;

namespace DeviceHub.Devices;

/// <summary>Holds the handlers of this process at their <see cref="Checkpoint"/> while it is closed.</summary>
internal sealed class Gate
{
    private readonly ConcurrentDictionary<Checkpoint, bool> _entered = new();
    private volatile TaskCompletionSource? _opened;

    /// <summary>The number of handlers that have reached the gate, and whose scope has not ended.</summary>
    public int Count => _entered.Count;

    public void Close() => _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Open() => _opened?.TrySetResult();

    public Task EnterAsync(Checkpoint checkpoint)
    {
        _entered[checkpoint] = true;
        return _opened?.Task ?? Task.CompletedTask;
    }

    public void Leave(Checkpoint checkpoint) => _entered.TryRemove(checkpoint, out _);
}
