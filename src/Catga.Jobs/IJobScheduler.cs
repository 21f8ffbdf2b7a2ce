using System.Diagnostics.CodeAnalysis;
using Catga.Dispatch;

namespace Catga.Jobs;

/// <summary>Runs commands in the background, now or later, and manages jobs. It works on every node.</summary>
/// <remarks>In a cluster, every method can also return a cluster error, such as <c>catga.no_leader</c>.</remarks>
[RequiresRegistration(typeof(IJobScheduler), "AddJobs()")]
public interface IJobScheduler
{
    /// <summary>Adds a command to its handler's queue, from which any replica can run it.</summary>
    /// <remarks>
    /// In a transaction, the command runs only after the commit. It carries the caller's headers and trace context.
    /// <see cref="BackgroundAttribute"/> sets the queue and the number of attempts. Resolve the scheduler from the
    /// request's scope, so that it can call your context hooks.
    /// </remarks>
    /// <typeparam name="TResponse">The response type. See <see cref="BackgroundAttribute.KeepsResult"/>.</typeparam>
    /// <param name="command">The command. It is stored as JSON.</param>
    /// <param name="id">
    /// The run ID. If you call this method again with the same ID and command within <see cref="JobOptions.IdWindow"/>,
    /// the command runs only once. Default: a new ID.
    /// </param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// The run ID; <c>catga.too_large</c>; or <see cref="CatgaErrorCodes.Conflict"/> if the ID belongs to another
    /// command.
    /// </returns>
    /// <exception cref="InvalidOperationException">The command has no handler.</exception>
    ValueTask<CatgaResult<Guid>> EnqueueAsync<TResponse>(
        IRequest<TResponse> command, Guid? id = null, CancellationToken cancellationToken = default);

    /// <summary>Enqueues several commands atomically: either all or none.</summary>
    /// <remarks>The rules and limits of <see cref="EnqueueAsync"/> apply to each command.</remarks>
    /// <typeparam name="TResponse">The response type. See <see cref="BackgroundAttribute.KeepsResult"/>.</typeparam>
    /// <param name="commands">The commands, in order. They can have different types and queues.</param>
    /// <param name="ids">One ID for each command. Default: new IDs.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// The run IDs, in command order; an error from <see cref="EnqueueAsync"/>; or <c>catga.too_large</c> if the
    /// commands do not fit in the memory of the process, or in one transaction of the replicated store.
    /// </returns>
    /// <exception cref="ArgumentException">The number of IDs differs from the number of commands.</exception>
    /// <exception cref="InvalidOperationException">A command has no handler.</exception>
    ValueTask<CatgaResult<IReadOnlyList<Guid>>> EnqueueManyAsync<TResponse>(
        IEnumerable<IRequest<TResponse>> commands,
        IEnumerable<Guid>? ids = null,
        CancellationToken cancellationToken = default);

    /// <summary>Enqueues the items of a batch atomically, and a final command when all of them have ended.</summary>
    /// <remarks>
    /// The rules of <see cref="EnqueueAsync"/> apply to each command. The final command also runs if items have failed
    /// or were stopped, and can read their counts with <see cref="GetBatchAsync"/>.
    /// </remarks>
    /// <typeparam name="TResponse">The response type of the final command.</typeparam>
    /// <param name="items">At most 100,000 commands. They can have different types and queues.</param>
    /// <param name="then">The final command.</param>
    /// <param name="id">
    /// The batch ID. If you call this method again with the same ID and commands, the batch runs only once. Default: a
    /// new ID.
    /// </param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// The batch ID; <c>catga.too_large</c>; or <see cref="CatgaErrorCodes.Conflict"/> if the ID belongs to a run, to a
    /// stopped batch, or to a batch with other commands or headers.
    /// </returns>
    /// <exception cref="InvalidOperationException">A command has no handler.</exception>
    [SuppressMessage("Naming", "CA1716", Justification = "Visual Basic can escape the name.")]
    ValueTask<CatgaResult<Guid>> EnqueueBatchAsync<TResponse>(
        IEnumerable<object> items, IRequest<TResponse> then, Guid? id = null,
        CancellationToken cancellationToken = default);

    /// <summary>Reads the progress of a batch. The counts are updated about once a second.</summary>
    /// <param name="id">The batch ID.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The progress, or <see cref="CatgaErrorCodes.NotFound"/>.</returns>
    ValueTask<CatgaResult<RunBatchStatus>> GetBatchAsync(Guid id, CancellationToken cancellationToken = default);

    /// <summary>Stops the waiting and running items of a batch. Its final command still runs.</summary>
    /// <remarks>In a transaction, the call only records the request, and the items stop after the commit.</remarks>
    /// <param name="id">The batch ID.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// Success, also for a repeated call; <see cref="CatgaErrorCodes.NotFound"/>; or
    /// <see cref="CatgaErrorCodes.Conflict"/> if all items have ended.
    /// </returns>
    ValueTask<CatgaResult<Unit>> StopBatchAsync(Guid id, CancellationToken cancellationToken = default);

    /// <summary>Retries the failed and stopped items of a batch, and ends the backoff of the others.</summary>
    /// <remarks>The counts follow the new outcomes. A final command that was enqueued does not run again.</remarks>
    /// <param name="id">The batch ID.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// The number of retried items; <see cref="CatgaErrorCodes.NotFound"/>; or <see cref="CatgaErrorCodes.Conflict"/>
    /// if the batch has such items, but none of them can be retried.
    /// </returns>
    ValueTask<CatgaResult<int>> RetryBatchAsync(Guid id, CancellationToken cancellationToken = default) =>
        RetryRunsAsync(new() { BatchId = id }, cancellationToken);

    /// <summary>Sends a command at the specified time.</summary>
    /// <remarks>
    /// In a <c>[Transactional]</c> handler, the delayed command joins the transaction, so it is sent only if the
    /// handler succeeds. A repeated call with a later time succeeds, and the run keeps its time.
    /// </remarks>
    /// <typeparam name="TResponse">The response type. The response is discarded.</typeparam>
    /// <param name="command">The command. It is stored as JSON.</param>
    /// <param name="time">When to send it. A time in the past means now.</param>
    /// <param name="id">
    /// The ID of the delayed command. If you call this method again with the same ID, the command is sent only once,
    /// unless it was canceled in between. Default: a new ID.
    /// </param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The ID, which you can use to cancel the command; or an error from <see cref="EnqueueAsync"/>.</returns>
    ValueTask<CatgaResult<Guid>> SendAtAsync<TResponse>(
        IRequest<TResponse> command,
        DateTimeOffset time,
        Guid? id = null,
        CancellationToken cancellationToken = default);

    /// <summary>Cancels a delayed or enqueued command.</summary>
    /// <param name="id">The command ID.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// Success if the command will not be sent; <see cref="CatgaErrorCodes.Conflict"/> if it is too late; or
    /// <see cref="CatgaErrorCodes.NotFound"/>.
    /// </returns>
    ValueTask<CatgaResult<Unit>> CancelAsync(Guid id, CancellationToken cancellationToken = default);

    /// <summary>Reads the result of a run whose handler has <see cref="BackgroundAttribute.KeepsResult"/>.</summary>
    /// <typeparam name="TResponse">The response type of the command.</typeparam>
    /// <param name="id">The run ID.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The response; the error of the last attempt; or one of the <see cref="RunErrorCodes"/>.</returns>
    /// <exception cref="System.Text.Json.JsonException">The stored JSON cannot be read as this type.</exception>
    ValueTask<CatgaResult<TResponse>> GetResultAsync<TResponse>(
        Guid id, CancellationToken cancellationToken = default);

    /// <summary>Waits until a run has ended, including all its retries, and then reads its result.</summary>
    /// <typeparam name="TResponse">The response type of the command.</typeparam>
    /// <param name="id">The run ID.</param>
    /// <param name="cancellationToken">Ends the wait. The run continues.</param>
    /// <returns>The same as <see cref="GetResultAsync"/>, but never <see cref="RunErrorCodes.Pending"/>.</returns>
    /// <exception cref="InvalidOperationException">The caller is in a transaction.</exception>
    ValueTask<CatgaResult<TResponse>> WaitForResultAsync<TResponse>(
        Guid id, CancellationToken cancellationToken = default);

    /// <summary>Sets a named timer, which sends a command at the specified time. An existing timer is moved.</summary>
    /// <remarks>
    /// The call joins the caller's transaction. If the timer's handler has a transaction and does not run on an owner,
    /// a timer that was moved or canceled never takes effect, even if that handler has already started. A timer's run
    /// has no key in its queue, so SkipsDuplicates does not apply to it.
    /// </remarks>
    /// <typeparam name="TResponse">The response type. The response is discarded.</typeparam>
    /// <param name="owner">Identifies what the timer belongs to, such as <c>checkout/42</c>.</param>
    /// <param name="name">Distinguishes the timers of one owner, such as <c>payment</c>.</param>
    /// <param name="command">The command. It replaces the command of an existing timer.</param>
    /// <param name="time">When to send it. A time in the past means now.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>Success, or <c>catga.too_large</c>.</returns>
    /// <exception cref="InvalidOperationException">The command has no handler.</exception>
    ValueTask<CatgaResult<Unit>> SetTimerAsync<TResponse>(
        string owner,
        string name,
        IRequest<TResponse> command,
        DateTimeOffset time,
        CancellationToken cancellationToken = default);

    /// <summary>Cancels a timer that <see cref="SetTimerAsync"/> has set.</summary>
    /// <param name="owner">Identifies what the timer belongs to.</param>
    /// <param name="name">The timer name.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// Success, even if the timer does not exist or has already taken effect. To tell these cases apart, use
    /// <see cref="TryCancelTimerAsync"/>.
    /// </returns>
    ValueTask<CatgaResult<Unit>> CancelTimerAsync(
        string owner, string name, CancellationToken cancellationToken = default);

    /// <summary>Cancels a timer unless it has fired, and reports whether the cancellation was in time.</summary>
    /// <remarks>
    /// The call joins the caller's transaction. A timer has fired once a replica has claimed its run, even if the
    /// handler has not finished or waits for a retry. This method does not stop such a run.
    /// </remarks>
    /// <param name="owner">Identifies what the timer belongs to.</param>
    /// <param name="name">The timer name.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// True if this call canceled the timer, so its handler never starts. False if the timer has fired, was already
    /// canceled, or does not exist.
    /// </returns>
    ValueTask<CatgaResult<bool>> TryCancelTimerAsync(
        string owner, string name, CancellationToken cancellationToken = default);

    /// <summary>Creates or updates a job at run time.</summary>
    /// <typeparam name="TResponse">The response type. The response is discarded.</typeparam>
    /// <param name="name">The unique job name, with at most 200 characters.</param>
    /// <param name="command">The command. It is stored as JSON.</param>
    /// <param name="schedule">When to send the command. After a change, the next run is calculated from now.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// Success; <see cref="CatgaErrorCodes.Invalid"/> if the schedule is invalid; or
    /// <see cref="CatgaErrorCodes.Conflict"/> if the application declares a job with this name in code.
    /// </returns>
    ValueTask<CatgaResult<Unit>> SaveJobAsync<TResponse>(
        string name, IRequest<TResponse> command, JobSchedule schedule, CancellationToken cancellationToken = default);

    /// <summary>Removes a job and its history. A run in progress continues, but is not retried.</summary>
    /// <param name="name">The job name.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// Success; <see cref="CatgaErrorCodes.NotFound"/>; or <see cref="CatgaErrorCodes.Conflict"/> if the application
    /// declares the job in code. You can pause such a job instead.
    /// </returns>
    ValueTask<CatgaResult<Unit>> RemoveJobAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Pauses a job. Deploying a new version of the application does not resume it.</summary>
    /// <param name="name">The job name.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>Success, or <see cref="CatgaErrorCodes.NotFound"/>.</returns>
    ValueTask<CatgaResult<Unit>> PauseAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Resumes a job. Runs that were due while it was paused are skipped.</summary>
    /// <param name="name">The job name.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// Success, <see cref="CatgaErrorCodes.NotFound"/>, or <see cref="CatgaErrorCodes.Invalid"/> if the machine lacks
    /// the job's time zone.
    /// </returns>
    ValueTask<CatgaResult<Unit>> ResumeAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Runs a job now, or immediately after its current run. Its schedule does not change.</summary>
    /// <param name="name">The job name. The job can be paused.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>Success, or <see cref="CatgaErrorCodes.NotFound"/>.</returns>
    ValueTask<CatgaResult<Unit>> RunNowAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Reads the jobs, ordered by name.</summary>
    /// <param name="after">The name after which to start; null to start with the first job.</param>
    /// <param name="max">The maximum number of jobs. The call fails if it would return more than 1,000.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The jobs.</returns>
    ValueTask<CatgaResult<IReadOnlyList<JobRecord>>> ReadJobsAsync(
        string? after = null, int max = 100, CancellationToken cancellationToken = default);

    /// <summary>Reads the newest runs of a job.</summary>
    /// <param name="job">The job name.</param>
    /// <param name="max">The maximum number of runs. The call fails if it would return more than 1,000.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The runs, ordered by due time, latest first.</returns>
    ValueTask<CatgaResult<IReadOnlyList<JobRun>>> ReadRunsAsync(
        string job, int max = 50, CancellationToken cancellationToken = default);

    /// <summary>Reads the runs that have failed permanently.</summary>
    /// <param name="max">The maximum number of runs. The call fails if it would return more than 1,000.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The runs, oldest first.</returns>
    ValueTask<CatgaResult<IReadOnlyList<JobRun>>> ReadFailedRunsAsync(
        int max = 50, CancellationToken cancellationToken = default);

    /// <summary>Retries a failed run.</summary>
    /// <param name="id">The run ID.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// Success; <see cref="CatgaErrorCodes.NotFound"/>; or <see cref="CatgaErrorCodes.Conflict"/> if the run has not
    /// failed, or if its failure event prevents a retry.
    /// </returns>
    ValueTask<CatgaResult<Unit>> RetryRunAsync(Guid id, CancellationToken cancellationToken = default);

    /// <summary>Removes a failed run.</summary>
    /// <param name="id">The run ID.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The same as <see cref="RetryRunAsync"/>.</returns>
    ValueTask<CatgaResult<Unit>> DiscardRunAsync(Guid id, CancellationToken cancellationToken = default);

    /// <summary>Finds a run, including its state and progress.</summary>
    /// <param name="id">The run ID.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The run, or <see cref="CatgaErrorCodes.NotFound"/>.</returns>
    ValueTask<CatgaResult<JobRun>> FindRunAsync(Guid id, CancellationToken cancellationToken = default);

    /// <summary>Finds runs of all kinds, including their progress.</summary>
    /// <param name="search">The search criteria.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The runs: oldest first in a search for waiting or running runs, otherwise newest first.</returns>
    ValueTask<CatgaResult<IReadOnlyList<JobRun>>> FindRunsAsync(
        RunSearch search, CancellationToken cancellationToken = default);

    /// <summary>Makes a delayed run due now. Also ends a backoff, or retries a failed run.</summary>
    /// <remarks>The run still waits for its key, and for the concurrency limit of its queue.</remarks>
    /// <param name="id">The run ID.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// Success; <see cref="CatgaErrorCodes.NotFound"/>; or <see cref="CatgaErrorCodes.Conflict"/> if the run is neither
    /// waiting nor failed.
    /// </returns>
    ValueTask<CatgaResult<Unit>> StartRunAsync(Guid id, CancellationToken cancellationToken = default);

    /// <summary>Stops a run. If it has started, its handler is canceled within two seconds.</summary>
    /// <remarks>When the run has stopped, Catga sends <see cref="RunStopped{TCommand}"/> to its handlers.</remarks>
    /// <param name="id">The run ID.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// Success; <see cref="CatgaErrorCodes.NotFound"/>; or <see cref="CatgaErrorCodes.Conflict"/> if the run has ended.
    /// A run that has started can still succeed, unless it has a transaction.
    /// </returns>
    ValueTask<CatgaResult<Unit>> StopRunAsync(Guid id, CancellationToken cancellationToken = default);

    /// <summary>Retries failed runs, and ends the backoff of runs that are waiting for a retry.</summary>
    /// <remarks>
    /// Runs with a key can start before older runs without one, so retry those in an earlier call if they must start
    /// first.
    /// </remarks>
    /// <param name="search">The search criteria. The change applies to all matches, not just one page.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The number of changed runs.</returns>
    ValueTask<CatgaResult<int>> RetryRunsAsync(RunSearch search, CancellationToken cancellationToken = default);

    /// <summary>Stops waiting and running runs.</summary>
    /// <remarks>
    /// Outside a transaction, the call waits up to three seconds for running handlers, and does not count those that
    /// succeed in that time. Other runs in the affected queues wait until the call returns, or for up to 20 seconds if
    /// its process crashes.
    /// </remarks>
    /// <param name="search">The search criteria. The change applies to all matches, not just one page.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The number of stopped runs, or <see cref="CatgaErrorCodes.Invalid"/> for a blank criterion.</returns>
    ValueTask<CatgaResult<int>> StopRunsAsync(RunSearch search, CancellationToken cancellationToken = default);

    /// <summary>Removes failed runs.</summary>
    /// <param name="search">The search criteria. The change applies to all matches, not just one page.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The number of changed runs.</returns>
    ValueTask<CatgaResult<int>> DiscardRunsAsync(RunSearch search, CancellationToken cancellationToken = default);

    /// <summary>
    /// Retires a handler that no longer exists. It receives no more events, and its waiting runs are stopped.
    /// </summary>
    /// <remarks>
    /// Any process that has the handler records it again, so call this method after all such processes have stopped.
    /// </remarks>
    /// <param name="name">The <see cref="JobRun.Message"/> of its runs, such as <c>Shop.Placed#Shop.Mailer</c>.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// The number of stopped runs; <see cref="CatgaErrorCodes.NotFound"/>; or <see cref="CatgaErrorCodes.Conflict"/> if
    /// this process has the handler.
    /// </returns>
    ValueTask<CatgaResult<int>> RetireHandlerAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Pauses a queue on all replicas until you resume it. A restart does not resume it.</summary>
    /// <remarks>
    /// Runs that a replica has already taken continue. You can still enqueue new runs, which wait. The call turns a
    /// hold into a pause without an end.
    /// </remarks>
    /// <param name="queue">The queue name.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>Success, even if the queue was already paused; or <see cref="CatgaErrorCodes.NotFound"/>.</returns>
    ValueTask<CatgaResult<Unit>> PauseQueueAsync(string queue, CancellationToken cancellationToken = default);

    /// <summary>Resumes a paused queue, so that replicas take its runs again.</summary>
    /// <remarks>
    /// This also ends a hold. The run that asked for the hold still waits, unless you call <see cref="StartRunAsync"/>.
    /// </remarks>
    /// <param name="queue">The queue name.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>Success, even if the queue was not paused; or <see cref="CatgaErrorCodes.NotFound"/>.</returns>
    ValueTask<CatgaResult<Unit>> ResumeQueueAsync(string queue, CancellationToken cancellationToken = default);

    /// <summary>Counts the runs in all queues, and reports what is blocking them.</summary>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The queues, ordered by name.</returns>
    ValueTask<CatgaResult<IReadOnlyList<QueueStatus>>> ReadQueuesAsync(CancellationToken cancellationToken = default);
}
