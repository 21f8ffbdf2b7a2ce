namespace Catga.Jobs.Execution;

/// <summary>Holds a queue for a handler, after the handler's transaction has ended.</summary>
internal interface IQueueHolds
{
    /// <summary>Pauses the queue of the run for at least this time. It logs a failure, and never throws.</summary>
    Task HoldAsync(JobRun run, TimeSpan time);
}
