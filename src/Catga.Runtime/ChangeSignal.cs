namespace Catga;

/// <summary>Wakes all tasks that wait for a change.</summary>
internal sealed class ChangeSignal
{
    private volatile TaskCompletionSource _next = Create();

    /// <summary>Completes at the next change. Get it before you read the state, or you can miss a change.</summary>
    internal Task Next => _next.Task;

    internal void Fire() => Interlocked.Exchange(ref _next, Create()).SetResult();

    // The waiting callers must not continue on this thread, because it can hold a lock.
    private static TaskCompletionSource Create() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
