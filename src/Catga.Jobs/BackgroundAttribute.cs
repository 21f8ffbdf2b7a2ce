using Catga.Delivering;
using Catga.Dispatch;

namespace Catga.Jobs;

/// <summary>
/// Says how the command of this handler runs in the background. Its jobs and delayed commands then go through its
/// queue too, so that any replica runs them. On the handler of an event, it turns each delivery into such a run.
/// </summary>
/// <remarks>
/// <see cref="IJobScheduler.EnqueueAsync"/> also takes commands whose handlers lack the attribute, and uses the
/// defaults for them. With <see cref="OneAtATimeAttribute"/>, runs with the same key take turns.
/// </remarks>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
[NeedsCall(typeof(IJobScheduler), "AddJobs()")]
public sealed class BackgroundAttribute : Attribute, IRunsInBackground
{
    /// <summary>The queue of the handlers that name none.</summary>
    public const string DefaultQueue = "default";

    /// <summary>The name of the queue. <see cref="JobOptions.AddQueue"/> gives it limits.</summary>
    /// <value>1 to 50 lowercase letters, digits, hyphens, underscores or dots. Default: <c>default</c>.</value>
    public string Queue { get; set; } = DefaultQueue;

    /// <summary>How often a failed run is attempted in total. The schedule of a job can replace it.</summary>
    /// <value>At least 1. Default: 10.</value>
    public int MaxAttempts { get; set; } = 10;

    /// <summary>The pause after the first failure. Each further one is three times as long as the one before.</summary>
    /// <value>At least 0. Default: 10.</value>
    public int FirstPauseSeconds { get; set; } = 10;

    /// <summary>The longest pause between two attempts, unless the first one is longer.</summary>
    /// <value>At least 0. Default: 3,600.</value>
    public int LongestPauseSeconds { get; set; } = 3_600;

    /// <summary>
    /// How long an attempt can take. After that, its handler is cancelled, and the attempt has failed.
    /// </summary>
    /// <value>At least 0. Default: 0, which means no limit.</value>
    public int TimeLimitSeconds { get; set; }

    /// <summary>
    /// Whether a command is skipped if an equal one with the same headers waits. That one begins later, so it sees all
    /// that the skipped one would have seen. Equal commands then never run at the same time.
    /// </summary>
    /// <value>Default: false.</value>
    public bool SkipsDuplicates { get; set; }
}
