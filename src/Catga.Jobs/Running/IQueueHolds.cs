namespace Catga.Jobs.Running;

/// <summary>Holds a queue for a handler, after the handler's transaction has ended.</summary>
internal interface IQueueHolds
{
    /// <summary>Returns whether the queue of the run is paused for at least this time. It never throws.</summary>
    Task<bool> TryHoldAsync(JobRun run, TimeSpan time);
}
