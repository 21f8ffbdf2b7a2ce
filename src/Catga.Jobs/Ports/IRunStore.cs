namespace Catga.Jobs;

/// <summary>The operations that the built-in stores support in addition to the public interface.</summary>
/// <remarks>
/// Earlier releases stored runs without a queue. Until such a run is moved, only
/// <see cref="FindUnqueuedRunsAsync"/>, <see cref="FindOpenRunsAsync"/> and a lookup by ID find it.
/// </remarks>
internal interface IRunStore : IJobStore
{
    IQueueStore Queues { get; }

    /// <summary>How long the store keeps the replies of commands; zero if it keeps none.</summary>
    TimeSpan ReplyWindow => TimeSpan.Zero;

    /// <summary>The records of handlers; null if the store cannot keep them.</summary>
    IHandlerDescriptorStore? Handlers { get; }

    /// <summary>
    /// Makes a call of the scheduler in the transaction that the application has begun, if any.
    /// <paramref name="scope"/> has the caller's services, or is null if the caller has no scope.
    /// <paramref name="call"/> uses this store. With <paramref name="isFenced"/>, its changes must pass the fence of
    /// the leader's work or the keyed task that makes the call.
    /// </summary>
    ValueTask<T> RunForCallerAsync<T>(
        IServiceProvider? scope, Func<ValueTask<T>> call, bool isFenced, CancellationToken cancellationToken) =>
        call();

    /// <summary>Adds a run. Returns false if one has its ID.</summary>
    ValueTask<bool> TryAddAsync(JobRun run, CancellationToken cancellationToken) =>
        SaveAsync(new() { Runs = [run] }, cancellationToken);

    /// <summary>Adds a run outside any transaction, and claims it for a free slot of this process if it can.</summary>
    /// <returns>The run as it is stored; null if the caller must use <see cref="TryAddAsync"/>.</returns>
    ValueTask<JobRun?> TryAddAndClaimAsync(JobRun run, IFreeSlot slot, CancellationToken cancellationToken) => default;

    /// <summary>Finds some runs that have no queue, in any order.</summary>
    ValueTask<IReadOnlyList<JobRun>> FindUnqueuedRunsAsync(
        bool includesRunning, int max, CancellationToken cancellationToken);

    /// <summary>Finds the runs of some jobs that wait or run.</summary>
    ValueTask<IReadOnlyList<JobRun>> FindOpenRunsAsync(string[] jobs, CancellationToken cancellationToken);

    /// <summary>Finds the runs of one state. The search has a state, and no id.</summary>
    ValueTask<IReadOnlyList<JobRun>> SearchAsync(RunSearch search, CancellationToken cancellationToken);

    /// <summary>Counts the runs that wait, run or have failed.</summary>
    ValueTask<IReadOnlyList<RunCount>> CountAsync(DateTimeOffset now, CancellationToken cancellationToken);

    /// <summary>Wakes the loops of a queue in all processes, as soon as the caller's transaction has ended.</summary>
    /// <param name="queue">The name of the queue; empty for the scheduler.</param>
    void Announce(string queue);

    /// <summary>Calls an action when the caller's transaction has ended, whether it was committed or not.</summary>
    void AfterTransaction(Action action) => action();

    /// <summary>Returns why the store rejected a call, such as its size; null for other exceptions.</summary>
    CatgaError? FindRefusal(Exception failure) => null;

    /// <summary>Whether a column rejected a value because of its length or one of its characters.</summary>
    bool HasRefusedValue(Exception failure) => false;
}

/// <summary>
/// The number of runs with the same queue, state and flags. Retried runs wait after a failure, and blocked runs
/// wait for their key.
/// </summary>
internal sealed record RunCount(string Queue, JobRunState State, bool IsRetried, bool IsBlocked, bool IsDue, long Count)
{
    internal static readonly IReadOnlyList<JobRunState> States =
        [JobRunState.Waiting, JobRunState.Running, JobRunState.Failed];

    /// <summary>Adds up the counts that have the same queue, state and flags.</summary>
    internal static IReadOnlyList<RunCount> Sum(IEnumerable<RunCount> counts) =>
    [
        .. counts.AggregateBy(each => each with { Count = 0 }, 0L, (sum, each) => sum + each.Count)
            .Select(sum => sum.Key with { Count = sum.Value }),
    ];
}
