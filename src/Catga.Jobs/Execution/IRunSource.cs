using Catga.Background;
using Catga.Cluster;
using Catga.Jobs.Planning;

namespace Catga.Jobs.Execution;

/// <summary>Supplies a loop with runs and stores their outcomes.</summary>
internal interface IRunSource
{
    JobSignal Signal { get; }

    StallTracker Progress { get; }

    /// <summary>Stores outcomes and claims runs. After an exception, the outcomes are retried one by one.</summary>
    /// <param name="ended">The attempts that have ended.</param>
    /// <param name="running">The loop's other runs, including those whose outcomes are not stored yet.</param>
    /// <param name="cancellationToken">Canceled when the loop has to end.</param>
    /// <returns>The runs, which are stored as running, and when to call again at the latest.</returns>
    Task<TakenRuns> ExchangeAsync(
        IReadOnlyList<AttemptOutcome> ended, IReadOnlyCollection<JobRun> running, CancellationToken cancellationToken);

    /// <summary>Stores outcomes without claiming runs.</summary>
    Task EndAsync(IReadOnlyList<AttemptOutcome> ended, CancellationToken cancellationToken);

    /// <summary>The leadership under which a run has to take place; null if it needs none.</summary>
    LeadershipTerm? FindLeadership(JobRun run);
}

/// <summary>The runs that a source has claimed for a loop.</summary>
/// <param name="Runs">The runs, which are stored as running.</param>
/// <param name="Next">When to ask again, unless a signal comes or a run ends before.</param>
/// <param name="HasBacklog">Whether something is due that the health check should monitor.</param>
internal sealed record TakenRuns(IReadOnlyList<JobRun> Runs, DateTimeOffset Next, bool HasBacklog = false);
