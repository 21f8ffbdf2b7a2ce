using System.Collections.Concurrent;

namespace Catga.Background;

/// <summary>Runs work items sequentially on its own thread, so that they never wait for the thread pool.</summary>
internal sealed class DedicatedThread : IDisposable
{
    private readonly BlockingCollection<Action> _work = [];

    public DedicatedThread(string name) => Start(name, () =>
    {
        foreach (Action work in _work.GetConsumingEnumerable())
            work();
    });

    /// <summary>Runs work on a new thread, which also runs the task's continuations.</summary>
    internal static Task RunAsync(string name, Action work)
    {
        TaskCompletionSource<bool> done = new();
        Start(name, () => Complete(done, () =>
        {
            work();
            return true;
        }));
        return done.Task;
    }

    /// <summary>Queues work to the dedicated thread, which also runs the task's continuations.</summary>
    internal Task<T> RunAsync<T>(Func<T> work)
    {
        TaskCompletionSource<T> done = new();
        _work.Add(() => Complete(done, work));
        return done.Task;
    }

    /// <summary>Stops the thread after the queued work has finished.</summary>
    public void Dispose() => _work.CompleteAdding();

    private static void Start(string name, ThreadStart work) =>
        new Thread(work) { Name = name, IsBackground = true }.UnsafeStart();

    private static void Complete<T>(TaskCompletionSource<T> done, Func<T> work)
    {
        T result;
        try
        {
            result = work();
        }
        catch (Exception failure)
        {
            done.SetException(failure);
            return;
        }

        done.SetResult(result);
    }
}
