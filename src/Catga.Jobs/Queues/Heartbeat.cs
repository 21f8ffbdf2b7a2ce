using Catga.Background;
using Catga.Jobs.Execution;
using Catga.Telemetry;

namespace Catga.Jobs.Queues;

/// <summary>Sends the worker's heartbeat, and cancels the handlers whose runs were stopped or reassigned.</summary>
internal sealed class Heartbeat(
    IRunStore store,
    QueueCoordinator coordinator,
    StoreAccessRouter access,
    ActiveRuns activeRuns,
    BackgroundHandlerRegistry handlers,
    TimeProvider clock,
    WorkLogger<Heartbeat> logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    // Together with the interval, this is shorter than the timeout after which the runs are rescued.
    private TimeSpan MaxFailureDuration => RunRescue.FindHeartbeatTimeout(Connection) - TimeSpan.FromSeconds(4.5);

    private IHeartbeatStore? Connection => store.Queues.Heartbeats;

    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        ITimer? silence = null;
        try
        {
            for (bool hadProgress = false, hasFailed = false; ;)
            {
                await access.PauseAsync(Interval, clock, cancellationToken).ConfigureAwait(false);
                ActiveRun[] active = [.. activeRuns.All];
                bool hasProgress = Array.Exists(active, each => each.Progress is not null);
                bool beats = activeRuns.TakeHasUsedQueue() || hadProgress || active.Length > 0;
                if (beats && !store.Queues.WaitsForHandlers)
                    silence ??= clock.CreateTimer(_ => GiveUp(), state: null, MaxFailureDuration, MaxFailureDuration);
                try
                {
                    using TimeLimit limit = new(MaxFailureDuration, clock, cancellationToken);
                    if (beats)
                        await BeatAsync(active, limit.Token).ConfigureAwait(false);
                    else if (Connection is { } idle)
                        await idle.RestAsync().ConfigureAwait(false);
                    silence?.Dispose();
                    silence = null;
                    hadProgress = hasProgress;
                    hasFailed = false;
                }
                catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
                {
                    if (!hasFailed && silence is not null)
                        JobLog.HeartbeatFailed(logger, failure);
                    hasFailed = true;
                }
            }
        }
        finally
        {
            silence?.Dispose();
            if (Connection is { } kept)
                await kept.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task BeatAsync(ActiveRun[] active, CancellationToken cancellationToken)
    {
        Dictionary<Guid, RunProgress> progress = [];
        foreach (ActiveRun each in active.Where(each => each.Progress is not null))
            progress[each.Run.Id] = each.Progress!;
        Beat beat = new(activeRuns.Worker, CoordinationRecordExtensions.Write(progress));
        IReadOnlyList<RunClaim> claims = await (access.IsHere
            ? coordinator.BeatAsync(beat, cancellationToken)
            : access.AskLeaderAsync(beat, cancellationToken)).ConfigureAwait(false);

        // A request to stop raises the version of a run, as a rescue does.
        HashSet<(Guid, long)> own = [.. claims.Select(claim => (claim.Id, claim.Version))];
        foreach (ActiveRun lost in active.Where(each => !each.IsCommitting
            && !DetachedTimerRuns.FormsOf(each.Run).Any(run => own.Contains((run.Id, run.Version)))))
        {
            lost.Cancel();
        }
    }

    // In a full pooler, the other replicas usually wait too, and the same runs would fill it again. If one of them does
    // take a run, this transaction cannot commit. So only the handlers without a transaction have to stop.
    private void GiveUp()
    {
        bool waitsForPooler = Connection is { WaitsForPooler: true };
        ActiveRun[] runs =
        [
            .. activeRuns.All.Where(each => !each.CancelToken.IsCancellationRequested
                && !(waitsForPooler && handlers.Find(each.Run.Message) is { Target.IsTransactional: true })),
        ];
        if (runs.Length > 0)
            JobLog.CancelsRuns(logger, runs.Length);
        activeRuns.GiveUp(runs);
    }
}
