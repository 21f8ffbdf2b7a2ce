namespace Catga.Jobs.Execution;

/// <summary>Creates the runs that deliver an <see cref="IRunEvent"/>.</summary>
internal interface IRunEventFactory
{
    /// <summary>
    /// For each run that has just failed, stopped or been discarded, adds a run per event handler, in any process.
    /// </summary>
    ValueTask<JobChanges[]> AddEventsAsync(JobChanges[] changes, CancellationToken cancellationToken);
}
