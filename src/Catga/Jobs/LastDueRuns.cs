using System.Collections.ObjectModel;

namespace Catga.Jobs;

/// <summary>The runs of a claim that has left no due run behind, so that the worker need not look again.</summary>
internal sealed class LastDueRuns(IList<JobRun> runs, DateTimeOffset? next) : ReadOnlyCollection<JobRun>(runs)
{
    /// <summary>When the queue needs a worker again; null if nothing waits.</summary>
    internal DateTimeOffset? Next => next;
}
