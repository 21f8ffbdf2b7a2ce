using Catga.Background;
using Catga.Jobs.Planning;
using Catga.Jobs.Queues;

namespace Catga.Jobs.Operating;

/// <summary>Polls the runs that callers in this process wait for, all in one request.</summary>
/// <remarks>It uses real time, because a test clock may not advance.</remarks>
internal sealed class RunCompletionPoller(StoreAccessRouter access, RunReader reader, TimeProvider clock)
{
    private const int MaxIdsPerRequest = 500;

    private static readonly TimeSpan InitialBackoff = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly Dictionary<TaskCompletionSource, Guid> _waiters = [];
    private readonly ChangeSignal _added = new();
    private bool _isPolling;

    /// <summary>Completes when the run has ended, or when a poll has failed.</summary>
    internal async Task WaitAsync(Guid id, CancellationToken cancellationToken)
    {
        TaskCompletionSource waiter = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            _waiters[waiter] = id;
            _added.Fire();
            if (!Interlocked.Exchange(ref _isPolling, value: true))
            {
                // The loop serves all callers, so it must not have the context of the first one.
                using (ExecutionContext.SuppressFlow())
                    _ = Task.Run(PollAsync, CancellationToken.None);
            }
        }

        try
        {
            await waiter.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
                _waiters.Remove(waiter);
        }
    }

    private async Task PollAsync()
    {
        Task added = _added.Next;
        for (int polls = 1; ; polls++)
        {
            // A new caller ends a long backoff, but polls are never closer together than the initial delay.
            await Task.Delay(InitialBackoff, clock.Real()).ConfigureAwait(false);
            await added
                .WaitAsync(ExponentialBackoff.Delay(polls, InitialBackoff, MaxBackoff) - InitialBackoff, clock.Real())
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            (polls, added) = (added.IsCompleted ? 1 : polls, _added.Next);

            ILookup<Guid, TaskCompletionSource> waiters;
            lock (_lock)
            {
                waiters = _waiters.ToLookup(each => each.Value, each => each.Key);
                _isPolling = waiters.Count > 0;
                if (!_isPolling)
                    return;
            }

            foreach (Guid[] ids in waiters.Select(each => each.Key).Chunk(MaxIdsPerRequest))
            {
                IEnumerable<Guid> ended = await FindEndedAsync(ids).ConfigureAwait(false);
                foreach (TaskCompletionSource waiter in ended.SelectMany(id => waiters[id]))
                    waiter.TrySetResult();
            }
        }
    }

    private async Task<IEnumerable<Guid>> FindEndedAsync(Guid[] ids)
    {
        ReadOutcomes request = new(ids, WithResults: false);
        try
        {
            using TimeLimit limit = new(Timeout, clock.Real(), CancellationToken.None);
            IReadOnlyList<RunOutcome> runs = access.IsHere
                ? (await reader.HandleAsync(request, limit.Token).ConfigureAwait(false)).GetValueOrThrow()
                : await access.AskLeaderAsync(request, limit.Token).ConfigureAwait(false);
            return runs.Where(run => run.HasEnded).Select(run => run.Id);
        }
        catch (Exception)
        {
            // Each caller repeats the read, and gets the error if it lasts.
            await Task.Delay(MaxBackoff, clock.Real()).ConfigureAwait(false);
            return ids;
        }
    }
}
