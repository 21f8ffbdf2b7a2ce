namespace Catga.Jobs;

/// <summary>Options of the scheduler and of the queues.</summary>
public sealed class JobOptions
{
    internal const int DefaultPlaces = 10;

    /// <summary>How many of the jobs and delayed commands that are in no queue run at the same time.</summary>
    /// <value>1 to 1,000. Default: 10.</value>
    public int MaxParallelRuns { get; set; } = 10;

    /// <summary>How many runs of all queues and of the scheduler this replica has at the same time.</summary>
    /// <value>At least 1. Default: null, which means that only the limits of the queues and of the pool apply.</value>
    public int? MaxConcurrency { get; set; }

    /// <summary>How many runs of each job stay in the history.</summary>
    /// <value>1 to 1,000. Default: 50.</value>
    public int KeptRuns { get; set; } = 50;

    /// <summary>How many delayed commands, and how many commands of each queue, stay in the history.</summary>
    /// <value>1 to 100,000. Default: 1,000.</value>
    public int KeptDelayedCommands { get; set; } = 1_000;

    /// <summary>How many runs of a queue each replica has at the same time, by the name of the queue.</summary>
    /// <value>0 to 1,000. With 0, this replica leaves the queue to others. Default: 10 for each queue.</value>
    public IDictionary<string, int> QueueLimits { get; } =
        new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);

    /// <summary>How many runs of a queue all replicas have together, by the name of the queue.</summary>
    /// <value>At least 1, and the same on all replicas. Default: no limit.</value>
    public IDictionary<string, int> TotalQueueLimits { get; } =
        new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);

    /// <summary>The largest command that a queue takes, in bytes of JSON.</summary>
    /// <value>At least 1. Default: 262,144 (256 KiB).</value>
    public int MaxCommandBytes { get; set; } = 256 * 1024;

    /// <summary>How long a run whose id the caller has chosen is kept after its end.</summary>
    /// <value>Zero to 365 days. Default: 1 day.</value>
    public TimeSpan IdWindow { get; set; } = TimeSpan.FromDays(1);

    /// <summary>How long running handlers can go on when the process stops. After that, they are cancelled.</summary>
    /// <value>Zero to 1 day. Default: 5 s; with the defaults of version 2, two thirds of the host's time.</value>
    public TimeSpan StopTimeout { get => ChosenStop ?? TimeSpan.FromSeconds(5); set => ChosenStop = value; }

    /// <summary>Whether a delayed or enqueued command takes the place of a cancelled one that has its id.</summary>
    /// <value>Default: null, which means true. With false, a repeated call does not undo a cancellation.</value>
    public bool? ReplacesCancelled { get; set; }

    /// <summary>
    /// Whether a run fails if its command has lost a stored member and has a new one, as after a rename.
    /// </summary>
    /// <value>
    /// Default: null. The run then fails with <c>UseDatabase</c>, <c>UseReplicatedStore</c> or the defaults of version
    /// 2. In other programs, it fails only if the new member is a parameter that is not optional.
    /// </value>
    public bool? RefusesRenamedMembers { get; set; }

    internal TimeSpan? ChosenStop { get; private set; }

    /// <summary>How long the host waits for its stop. Only a service that one call has set up can read that.</summary>
    internal TimeSpan ShutdownTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Sets the limits of a queue. A handler chooses its queue with <see cref="BackgroundAttribute"/>.
    /// </summary>
    /// <param name="name">The name of the queue.</param>
    /// <param name="perReplica">Its entry in <see cref="QueueLimits"/>.</param>
    /// <param name="total">Its entry in <see cref="TotalQueueLimits"/>; null for no limit.</param>
    /// <returns>The same options.</returns>
    public JobOptions AddQueue(string name, int perReplica = DefaultPlaces, int? total = null)
    {
        QueueLimits[name] = perReplica;
        if (total is { } limit)
            TotalQueueLimits[name] = limit;
        else
            TotalQueueLimits.Remove(name);
        return this;
    }
}
