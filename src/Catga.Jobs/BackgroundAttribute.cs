using Catga.Delivery;
using Catga.Dispatch;

namespace Catga.Jobs;

/// <summary>
/// Specifies how this handler's command runs in the background. Its jobs and delayed commands also use its queue, so
/// any replica can run them. On an event handler, the attribute turns each delivery into a background run.
/// </summary>
/// <remarks>
/// <see cref="IJobScheduler.EnqueueAsync"/> also accepts commands whose handlers lack the attribute, and uses the
/// defaults for them. With <see cref="OneAtATimeAttribute"/>, runs with the same key never overlap.
/// </remarks>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
[RequiresRegistration(typeof(IJobScheduler), "AddJobs()")]
public sealed class BackgroundAttribute : Attribute, IRunsInBackground
{
    /// <summary>The queue for handlers that do not specify one.</summary>
    public const string DefaultQueue = "default";

    /// <summary>The queue name. Use <see cref="JobOptions.AddQueue"/> to set the queue's limits.</summary>
    /// <value>1 to 50 lowercase letters, digits, hyphens, underscores or dots. Default: <c>default</c>.</value>
    public string Queue { get; set; } = DefaultQueue;

    /// <summary>
    /// The maximum number of attempts for a run, including the first. A job's schedule can override it.
    /// </summary>
    /// <value>At least 1. Default: 10.</value>
    public int MaxAttempts { get; set; } = 10;

    /// <summary>The backoff after the first failure, in seconds. It triples after each further failure.</summary>
    /// <value>At least 0. Default: 10.</value>
    public int FirstPauseSeconds { get; set; } = 10;

    /// <summary>The maximum backoff between attempts, in seconds, unless the first backoff is longer.</summary>
    /// <value>At least 0. Default: 3,600.</value>
    public int LongestPauseSeconds { get; set; } = 3_600;

    /// <summary>
    /// The time limit for one attempt, in seconds. When it expires, the handler is canceled and the attempt fails.
    /// </summary>
    /// <value>At least 0. Default: 0, which means no limit.</value>
    public int TimeLimitSeconds { get; set; }

    /// <summary>
    /// Whether a command is skipped if an equal command with the same headers is waiting. The waiting command starts
    /// later, so it sees everything that the skipped one would have seen. Equal commands then never run concurrently.
    /// </summary>
    /// <value>Default: false.</value>
    public bool SkipsDuplicates { get; set; }

    /// <summary>
    /// Whether the response or final error of a command is stored, so that <see cref="IJobScheduler.GetResultAsync"/>
    /// can read it. A response can have up to 64 KiB of JSON, and is kept for <see cref="JobOptions.IdWindow"/>.
    /// </summary>
    /// <value>Default: false.</value>
    public bool KeepsResult { get; set; }

    /// <summary>
    /// Whether a failed run can be retried manually after Catga has sent its <see cref="RunFailed{TCommand}"/>. Set it
    /// if the event's handlers only report the failure, and do not compensate for it.
    /// </summary>
    /// <value>Default: false.</value>
    public bool AllowsRetryAfterFailureEvent { get; set; }
}
