using System.Collections.Concurrent;

namespace Catga.Background;

/// <summary>Runs work that must not wait for the thread pool, one piece after the other.</summary>
internal sealed class DedicatedThread : IDisposable
{
    private readonly BlockingCollection<Action> _work = [];

    public DedicatedThread(string name) => Start(name, () =>
    {
        foreach (Action work in _work.GetConsumingEnumerable())
            work();
    });

    /// <summary>Runs work on a new thread. The task has its exception, and continues on that thread.</summary>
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

    /// <summary>Runs work on this thread. The task continues on it too.</summary>
    internal Task<T> RunAsync<T>(Func<T> work)
    {
        TaskCompletionSource<T> done = new();
        _work.Add(() => Complete(done, work));
        return done.Task;
    }

    /// <summary>Ends the thread after the work that it has.</summary>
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
