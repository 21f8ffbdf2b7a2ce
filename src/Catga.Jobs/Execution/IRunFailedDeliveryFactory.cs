namespace Catga.Jobs.Execution;

/// <summary>Creates the runs that deliver <see cref="RunFailed{TCommand}"/>.</summary>
internal interface IRunFailedDeliveryFactory
{
    /// <summary>Returns a run for each handler of the event, in any process. There may be none.</summary>
    ValueTask<JobRun[]> CreateAsync(JobRun failed, CancellationToken cancellationToken);
}
