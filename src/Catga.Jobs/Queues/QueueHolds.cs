using Catga.Background;
using Catga.Jobs.Operating;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Queues;

/// <summary>Holds a queue for a handler, after the handler's transaction has ended.</summary>
internal sealed class QueueHolds(
    StoreAccess access, QueuePauseHandler pauses, TimeProvider clock, ILogger<QueueHolds> logger)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns whether the queue is paused for at least this time. It never throws.</summary>
    internal async Task<bool> TryHoldAsync(JobRun run, TimeSpan time)
    {
        HoldQueue request = new(run.Queue!, time);
        try
        {
            using TimeLimit limit = new(Timeout, clock.Real(), CancellationToken.None);
            _ = access.IsHere
                ? (await pauses.HandleAsync(request, limit.Token).ConfigureAwait(false)).GetValueOrThrow()
                : await access.AskThroughFailoverAsync(request, limit.Token).ConfigureAwait(false);
            JobLog.QueueHeld(logger, run.Message, request.Queue, time);
            return true;
        }
        catch (Exception failure)
        {
            JobLog.QueueNotHeld(logger, failure, request.Queue, run.Message);
            return false;
        }
    }
}
