namespace Catga.Compare.Load.Application;

/// <summary>Counts the handled messages, and holds the handlers back until a turn starts.</summary>
internal sealed class Tally
{
    private TaskCompletionSource _started = new();
    private TaskCompletionSource _finished = new();
    private int _remaining;

    public void Expect(int messages)
    {
        _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _remaining = messages;
    }

    /// <summary>Releases the handlers, and returns a task that completes when they have had all messages.</summary>
    public Task StartAsync()
    {
        _started.SetResult();
        return _finished.Task.WaitAsync(TimeSpan.FromMinutes(1));
    }

    public async ValueTask CountAsync()
    {
        await _started.Task;
        if (Interlocked.Decrement(ref _remaining) == 0)
            _finished.SetResult();
    }
}
