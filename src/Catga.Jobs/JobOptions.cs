namespace Catga.Jobs;

/// <summary>Options for the scheduler and queues.</summary>
public sealed class JobOptions
{
    internal const int DefaultConcurrencyLimit = 10;

    /// <summary>This replica's concurrency limit across all queues.</summary>
    /// <value>At least 1. Default: null, which means that only the queue and connection pool limits apply.</value>
    public int? MaxConcurrency { get; set; }

    /// <summary>How many runs the history keeps per job.</summary>
    /// <value>1 to 1,000. Default: 50.</value>
    public int KeptRuns { get; set; } = 50;

    /// <summary>How many commands per queue the history keeps.</summary>
    /// <value>1 to 100,000. Default: 1,000.</value>
    public int KeptDelayedCommands { get; set; } = 1_000;

    /// <summary>The concurrency limit of each queue per replica, by queue name.</summary>
    /// <value>0 to 1,000. With 0, this replica does not process the queue. Default: 10 for each queue.</value>
    public IDictionary<string, int> QueueLimits { get; } =
        new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);

    /// <summary>The concurrency limit of each queue across all replicas, by queue name.</summary>
    /// <value>At least 1, and the same on all replicas. Default: no limit.</value>
    public IDictionary<string, int> TotalQueueLimits { get; } =
        new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);

    /// <summary>How many runs of each queue can start per hour across all replicas, by queue name.</summary>
    /// <value>1 to 3,600,000, and the same on all replicas. Default: no limit.</value>
    public IDictionary<string, int> QueueRatesPerHour { get; } =
        new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);

    /// <summary>The maximum JSON size of an enqueued command, in bytes.</summary>
    /// <value>At least 1. Default: 262,144 (256 KiB).</value>
    public int MaxCommandBytes { get; set; } = 256 * 1024;

    /// <summary>How long a run with a caller-supplied ID or a result is kept after it ends.</summary>
    /// <value>Zero to 365 days. Default: 1 day.</value>
    public TimeSpan IdWindow { get; set; } = TimeSpan.FromDays(1);

    /// <summary>How long running handlers can continue at shutdown before they are canceled.</summary>
    /// <value>Zero to 1 day. Default: two thirds of the host's shutdown timeout, which is usually 20 s.</value>
    public TimeSpan StopTimeout { get => ChosenStop ?? TimeSpan.FromSeconds(20); set => ChosenStop = value; }

    /// <summary>
    /// Returns the tenant of a run, timer, batch or saved job that was stored before the application declared tenants,
    /// or null if it belongs to none. For a saved job, the function gets a run of that job.
    /// </summary>
    /// <value>Default: null, which means that a tenant's call fails with a conflict if it finds such work.</value>
    public Func<JobRun, string?>? TenantOfOlderWork { get; set; }

    internal TimeSpan? ChosenStop { get; private set; }

    /// <summary>
    /// Sets the limits of a queue. A handler chooses its queue with <see cref="BackgroundAttribute"/>.
    /// </summary>
    /// <param name="name">The queue name.</param>
    /// <param name="perReplica">The concurrency limit per replica, stored in <see cref="QueueLimits"/>.</param>
    /// <param name="total">
    /// The concurrency limit across all replicas, stored in <see cref="TotalQueueLimits"/>; null for no limit.
    /// </param>
    /// <returns>The same options.</returns>
    public JobOptions AddQueue(string name, int perReplica = DefaultConcurrencyLimit, int? total = null)
    {
        QueueLimits[name] = perReplica;
        if (total is { } limit)
            TotalQueueLimits[name] = limit;
        else
            TotalQueueLimits.Remove(name);
        return this;
    }

    /// <summary>Limits how often the runs of a queue start, across all replicas. Starts are evenly spaced.</summary>
    /// <param name="queue">The queue name.</param>
    /// <param name="starts">The number of starts, including retries.</param>
    /// <param name="per">The period. The rate is rounded down for <see cref="QueueRatesPerHour"/>.</param>
    /// <returns>The same options.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The rate is not between 1 and 3,600,000 per hour.</exception>
    public JobOptions LimitRate(string queue, int starts, TimeSpan per)
    {
        int rate = per.Ticks > 0 ? int.CreateSaturating((Int128)starts * TimeSpan.TicksPerHour / per.Ticks) : 0;
        QueueRatesPerHour[queue] = IsRate(rate)
            ? rate
            : throw new ArgumentOutOfRangeException(
                nameof(starts),
                $"The rate of the queue {queue} must be between 1 and 3,600,000 starts per hour, but is {rate}.");
        return this;
    }

    internal static bool IsRate(int perHour) => perHour is >= 1 and <= 3_600_000;

    /// <summary>Whether a queue has a limit for all replicas together, which each claim must check.</summary>
    internal bool HasSharedLimit(string queue) =>
        TotalQueueLimits.ContainsKey(queue) || QueueRatesPerHour.ContainsKey(queue);
}
