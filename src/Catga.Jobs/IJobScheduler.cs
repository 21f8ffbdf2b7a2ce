using Catga.Dispatch;

namespace Catga.Jobs;

/// <summary>Runs commands in the background, now or later, and controls the jobs. It works on every node.</summary>
/// <remarks>
/// In a cluster, every method can also return one of its errors, such as <c>catga.no_leader</c>.
/// </remarks>
[NeedsCall(typeof(IJobScheduler), "AddJobs()")]
public interface IJobScheduler
{
    /// <summary>Puts a command into the queue of its handler, from which any replica takes it.</summary>
    /// <remarks>
    /// In a transaction, the command runs only after the commit. The headers and the trace of the caller travel with
    /// it. <see cref="BackgroundAttribute"/> chooses the queue and the attempts.
    /// </remarks>
    /// <typeparam name="TResponse">The type of the response, which nobody receives.</typeparam>
    /// <param name="command">The command. It is stored as JSON.</param>
    /// <param name="id">
    /// The id of the run. If you call the method again with the same id and the same command within
    /// <see cref="JobOptions.IdWindow"/>, it runs only once. Default: a new id.
    /// </param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>
    /// The id of the run; <c>catga.too_large</c>; or <see cref="CatgaErrorCodes.Conflict"/> if the id belongs to
    /// another command.
    /// </returns>
    /// <exception cref="InvalidOperationException">The command has no handler, or the store has no queues.</exception>
    ValueTask<CatgaResult<Guid>> EnqueueAsync<TResponse>(
        IRequest<TResponse> command, Guid? id = null, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    /// <summary>Puts many commands into their queues in one step: all of them, or none.</summary>
    /// <remarks>Each command has the rules and the limits of <see cref="EnqueueAsync"/>.</remarks>
    /// <typeparam name="TResponse">The type of the responses, which nobody receives.</typeparam>
    /// <param name="commands">The commands, in their order. They can have different types and queues.</param>
    /// <param name="ids">One id for each command. Default: new ids.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>
    /// The ids of the runs, in the order of the commands; or an error of <see cref="EnqueueAsync"/>. The replicated
    /// store answers <c>catga.too_large</c> if the commands do not fit into one of its transactions.
    /// </returns>
    /// <exception cref="ArgumentException">There are more or fewer ids than commands.</exception>
    /// <exception cref="InvalidOperationException">A command has no handler, or the store has no queues.</exception>
    ValueTask<CatgaResult<IReadOnlyList<Guid>>> EnqueueManyAsync<TResponse>(
        IEnumerable<IRequest<TResponse>> commands,
        IEnumerable<Guid>? ids = null,
        CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    /// <summary>Sends a command at a certain time.</summary>
    /// <remarks>
    /// In a handler with <c>[Transactional]</c>, the delayed command belongs to the transaction: it is sent only if the
    /// handler succeeds.
    /// </remarks>
    /// <typeparam name="TResponse">The type of the response, which nobody receives.</typeparam>
    /// <param name="command">The command. It is stored as JSON.</param>
    /// <param name="time">When to send it. A time in the past means now.</param>
    /// <param name="id">
    /// The id of the delayed command. If you call the method again with the same id, the command is sent only once,
    /// unless it was cancelled in between. Default: a new id.
    /// </param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>The id, with which the command can be cancelled; or an error of <see cref="EnqueueAsync"/>.</returns>
    ValueTask<CatgaResult<Guid>> SendAtAsync<TResponse>(
        IRequest<TResponse> command,
        DateTimeOffset time,
        Guid? id = null,
        CancellationToken cancellationToken = default);

    /// <summary>Cancels a delayed command.</summary>
    /// <param name="id">The id of the command.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>
    /// A success if the command will not be sent; <see cref="CatgaErrorCodes.Conflict"/> if it is too late; or
    /// <see cref="CatgaErrorCodes.NotFound"/>.
    /// </returns>
    ValueTask<CatgaResult<Unit>> CancelAsync(Guid id, CancellationToken cancellationToken = default);

    /// <summary>Creates a job at run time, or changes it.</summary>
    /// <typeparam name="TResponse">The type of the response, which nobody receives.</typeparam>
    /// <param name="name">The unique name of the job, with at most 200 characters.</param>
    /// <param name="command">The command. It is stored as JSON.</param>
    /// <param name="schedule">When to send it. After a change, the next run is counted from now.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>
    /// A success; <see cref="CatgaErrorCodes.Invalid"/> if the schedule is wrong; or
    /// <see cref="CatgaErrorCodes.Conflict"/> if the code of the application declares a job with this name.
    /// </returns>
    ValueTask<CatgaResult<Unit>> SaveJobAsync<TResponse>(
        string name,
        IRequest<TResponse> command,
        JobSchedule schedule,
        CancellationToken cancellationToken = default);

    /// <summary>Removes a job and its history. A run that has begun goes on, and is not repeated.</summary>
    /// <param name="name">The name of the job.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>
    /// A success; <see cref="CatgaErrorCodes.NotFound"/>; or <see cref="CatgaErrorCodes.Conflict"/> if the code of the
    /// application declares the job. Such a job can be paused.
    /// </returns>
    ValueTask<CatgaResult<Unit>> RemoveJobAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Pauses a job. A new version of the application does not resume it.</summary>
    /// <param name="name">The name of the job.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>A success, or <see cref="CatgaErrorCodes.NotFound"/>.</returns>
    ValueTask<CatgaResult<Unit>> PauseAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Resumes a job. Runs that were due in the meantime do not take place.</summary>
    /// <param name="name">The name of the job.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>A success, or <see cref="CatgaErrorCodes.NotFound"/>.</returns>
    ValueTask<CatgaResult<Unit>> ResumeAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Runs a job now, or directly after its current run. Its schedule does not change.</summary>
    /// <param name="name">The name of the job, which can also be paused.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>A success, or <see cref="CatgaErrorCodes.NotFound"/>.</returns>
    ValueTask<CatgaResult<Unit>> RunNowAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Reads the jobs in the order of their names.</summary>
    /// <param name="after">Only jobs with a later name are read; null to start with the first one.</param>
    /// <param name="max">The maximum number of jobs; 1 to 1,000.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>The jobs.</returns>
    ValueTask<CatgaResult<IReadOnlyList<JobRecord>>> ReadJobsAsync(
        string? after = null, int max = 100, CancellationToken cancellationToken = default);

    /// <summary>Reads the newest runs of a job.</summary>
    /// <param name="job">The name of the job; empty for the delayed commands that are in no queue.</param>
    /// <param name="max">The maximum number of runs; 1 to 1,000.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>The runs, with the one that was due last at the beginning.</returns>
    ValueTask<CatgaResult<IReadOnlyList<JobRun>>> ReadRunsAsync(
        string job, int max = 50, CancellationToken cancellationToken = default);

    /// <summary>Reads the runs that have failed permanently.</summary>
    /// <param name="max">The maximum number of runs; 1 to 1,000.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>The runs, with the oldest one at the beginning.</returns>
    ValueTask<CatgaResult<IReadOnlyList<JobRun>>> ReadFailedRunsAsync(
        int max = 50, CancellationToken cancellationToken = default);

    /// <summary>Attempts a failed run again.</summary>
    /// <param name="id">The id of the run.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>
    /// A success; <see cref="CatgaErrorCodes.NotFound"/>; or <see cref="CatgaErrorCodes.Conflict"/> if the run has not
    /// failed.
    /// </returns>
    ValueTask<CatgaResult<Unit>> RetryRunAsync(Guid id, CancellationToken cancellationToken = default);

    /// <summary>Removes a failed run.</summary>
    /// <param name="id">The id of the run.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>The same as <see cref="RetryRunAsync"/>.</returns>
    ValueTask<CatgaResult<Unit>> DiscardRunAsync(Guid id, CancellationToken cancellationToken = default);

    /// <summary>Finds a run, with its state and its progress.</summary>
    /// <param name="id">The id of the run.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>The run, or <see cref="CatgaErrorCodes.NotFound"/>.</returns>
    ValueTask<CatgaResult<JobRun>> FindRunAsync(Guid id, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    /// <summary>Finds runs of all kinds, with their progress.</summary>
    /// <param name="search">Describes the runs.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>
    /// The runs. A search for waiting or running ones begins with the oldest, others with the newest.
    /// </returns>
    ValueTask<CatgaResult<IReadOnlyList<JobRun>>> FindRunsAsync(
        RunSearch search, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    /// <summary>Makes a delayed run due now. It also ends a backoff, and retries a run that has failed.</summary>
    /// <remarks>The run still waits for its key, and for the concurrency limit of its queue.</remarks>
    /// <param name="id">The id of the run.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>
    /// A success; <see cref="CatgaErrorCodes.NotFound"/>; or <see cref="CatgaErrorCodes.Conflict"/> if the run neither
    /// waits nor has failed.
    /// </returns>
    ValueTask<CatgaResult<Unit>> StartRunAsync(Guid id, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    /// <summary>Stops a run. If it has begun, its handler is cancelled within two seconds.</summary>
    /// <param name="id">The id of the run.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>
    /// A success; <see cref="CatgaErrorCodes.NotFound"/>; or <see cref="CatgaErrorCodes.Conflict"/> if the run has
    /// ended. A run that has begun can still succeed, unless it has a transaction.
    /// </returns>
    ValueTask<CatgaResult<Unit>> StopRunAsync(Guid id, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    /// <summary>Attempts failed runs again, and ends the backoff of runs that wait for their next attempt.</summary>
    /// <param name="search">Describes the runs. It applies to all of them, and not only to one page.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>How many runs were changed.</returns>
    ValueTask<CatgaResult<int>> RetryRunsAsync(RunSearch search, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    /// <summary>Stops runs that wait or run.</summary>
    /// <param name="search">Describes the runs. It applies to all of them, and not only to one page.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>How many runs were changed.</returns>
    ValueTask<CatgaResult<int>> StopRunsAsync(RunSearch search, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    /// <summary>Removes failed runs.</summary>
    /// <param name="search">Describes the runs. It applies to all of them, and not only to one page.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>How many runs were changed.</returns>
    ValueTask<CatgaResult<int>> DiscardRunsAsync(RunSearch search, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    /// <summary>Says that a handler no longer exists. It gets no more events, and its waiting runs stop.</summary>
    /// <remarks>A process that has the handler records it again, so call this when no such process is left.</remarks>
    /// <param name="name">The <see cref="JobRun.Message"/> of its runs, such as <c>Shop.Placed#Shop.Mailer</c>.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>
    /// How many runs were stopped; <see cref="CatgaErrorCodes.NotFound"/>; or <see cref="CatgaErrorCodes.Conflict"/> if
    /// this process has the handler.
    /// </returns>
    ValueTask<CatgaResult<int>> RetireHandlerAsync(string name, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    /// <summary>Pauses a queue on all replicas, until somebody resumes it. A restart does not.</summary>
    /// <remarks>The runs that a replica has taken go on. New ones can still be enqueued, and wait.</remarks>
    /// <param name="queue">The name of the queue.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>A success, also if it was paused before; or <see cref="CatgaErrorCodes.NotFound"/>.</returns>
    ValueTask<CatgaResult<Unit>> PauseQueueAsync(string queue, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    /// <summary>Lets the replicas take the runs of a paused queue again.</summary>
    /// <param name="queue">The name of the queue.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>A success, also if it was not paused; or <see cref="CatgaErrorCodes.NotFound"/>.</returns>
    ValueTask<CatgaResult<Unit>> ResumeQueueAsync(string queue, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    /// <summary>Counts the runs of all queues, and says what keeps them from moving.</summary>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>The queues, in the order of their names.</returns>
    ValueTask<CatgaResult<IReadOnlyList<QueueStatus>>> ReadQueuesAsync(CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();
}
