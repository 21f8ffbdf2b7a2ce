using Catga.Jobs.Execution;
using Catga.Jobs.Planning;

namespace Catga.Jobs.Operating;

/// <summary>Sets and cancels the timers of one caller, by their run IDs.</summary>
internal sealed class TimerScheduler(
    JobRequestSender sender, RunEnqueuer enqueuer, RunFactory newRuns, TimerHandler timers, CurrentRun current,
    IServiceProvider services)
{
    internal async ValueTask<CatgaResult<Unit>> SetAsync(
        Guid[] ids, object command, DateTimeOffset time, CancellationToken cancellationToken)
    {
        ChangeTimer change = DescribeTimer(ids);
        CatgaResult<JobRun> run = newRuns.CreateTimer(command, time, change.Ids[0], services);
        ActiveRun? firing = change.CallerId is { } callerId && change.Ids.Contains(callerId) ? current.Active : null;
        firing?.Timer = change.Ids[0];

        // Later runs have taken the timer over. A retry of this one must not move it, or revive it once it is canceled.
        if (run.IsSuccess && current.Run is { } own && DetachedTimerRuns.IsCopy(own, change.Ids))
        {
            timers.WarnOfDetachedRetry(own);
            return Unit.Value;
        }

        if (firing is not null)
            timers.CheckOverlap(firing);

        CatgaResult<Unit> result = run.IsSuccess
            ? await sender.SendAsync<ChangeTimer, Unit>(timers, change with { Run = run.Value }, cancellationToken)
                .ConfigureAwait(false)
            : run.Error;
        return result.IsSuccess ? result : enqueuer.Report(command, result.Error);
    }

    internal ValueTask<CatgaResult<Unit>> CancelAsync(Guid[] ids, CancellationToken cancellationToken) =>
        sender.SendAsync<ChangeTimer, Unit>(timers, DescribeTimer(ids), cancellationToken);

    internal ValueTask<CatgaResult<bool>> TryCancelAsync(Guid[] ids, CancellationToken cancellationToken) =>
        sender.SendAsync<TryCancelTimer, bool>(timers, new(ids), cancellationToken);

    private ChangeTimer DescribeTimer(Guid[] ids) => current.Run switch
    {
        null => new(ids, Run: null, CallerId: null, CallerVersion: null),
        var own when DetachedTimerRuns.IsCopy(own, ids) => new(ids, Run: null, CallerId: ids[0], CallerVersion: null),
        var own => new(ids, Run: null, own.Id, own.Version) { CallerWorkId = RunIds.OfWork(own) },
    };
}
