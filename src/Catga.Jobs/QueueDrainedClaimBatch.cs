using System.Collections.ObjectModel;

namespace Catga.Jobs;

/// <summary>The result of a claim that took all due runs, so that the worker need not poll again.</summary>
internal sealed class QueueDrainedClaimBatch(IList<JobRun> runs, DateTimeOffset? next)
    : ReadOnlyCollection<JobRun>(runs)
{
    /// <summary>When the queue needs a worker again; null if nothing waits.</summary>
    internal DateTimeOffset? Next => next;
}
