namespace Catga.Jobs;

/// <summary>A free slot of a waiting worker, for which a new run can be claimed while it is stored.</summary>
/// <remarks>That saves the claim and the notification of other processes. The slot can be used once.</remarks>
internal interface IFreeSlot
{
    /// <summary>Stores a run, and passes it to the worker if it was claimed in time.</summary>
    /// <param name="run">The new run.</param>
    /// <param name="add">Returns the run as it is stored; null if it cannot tell.</param>
    /// <returns>The result of <paramref name="add"/>; null if the slot is gone, or does not accept the run.</returns>
    Task<JobRun?> TryUseAsync(JobRun run, Func<NewRunClaimRequest, Task<JobRun?>> add);
}

/// <summary>A request to claim a run in the statement that stores it.</summary>
/// <remarks>
/// The store claims the run only if the worker would claim it next anyway: the queue is not paused, and no other run
/// matches the query. Otherwise, it stores the run as waiting.
/// </remarks>
/// <param name="Due">The runs that the worker would claim now.</param>
/// <param name="Worker">The ID of the worker.</param>
/// <param name="Node">The name of its node.</param>
internal sealed record NewRunClaimRequest(RunQuery Due, string Worker, string Node);
