using Catga.Background;
using Catga.Jobs.Execution;
using Catga.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Queues;

/// <summary>Hosts each replica's background work: the queue loops, heartbeat, run recovery and maintenance.</summary>
internal sealed class QueueHost(
    IRunStore store,
    StoreAccessRouter access,
    BackgroundHandlerRegistry handlers,
    JobAttempt attempt,
    ActiveRuns activeRuns,
    JobHistoryTrimmer history,
    Heartbeat heartbeat,
    RunRescue rescue,
    QueueMaintainer maintainer,
    StandbyJobPlanner jobs,
    IServiceProvider services,
    IOptions<JobOptions> options,
    IOptions<HostOptions> host,
    TimeProvider clock,
    WorkLogger<QueueHost> logger) : BackgroundService, IHostedLifecycleService
{
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan InitialBackoff = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan TimeToStoreEnds = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, Task> _loops = new(StringComparer.Ordinal);
    private int _mayRemoveWorkers;

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // At this stage, the node can still store outcomes. The timeouts use real time, because a test clock may not
    // advance.
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        // The other services also need part of the host's shutdown timeout.
        TimeSpan ofHost = host.Value.ShutdownTimeout is { Ticks: >= 0, TotalDays: < 1 } limit
            ? limit * 2 / 3
            : TimeSpan.FromDays(1);
        TimeSpan undisturbed = options.Value.ChosenStop ?? ofHost;
        await DrainAsync(undisturbed, cancellationToken).ConfigureAwait(false);
        activeRuns.Cancel(static _ => true);

        // A handler that ignores cancellation can still succeed. Its heartbeat keeps others from retrying it meanwhile.
        using (TimeLimit rest = new(ofHost - undisturbed, clock.Real(), cancellationToken))
        {
            await Task.WhenAll(activeRuns.All.Select(active => active.Execution)).WaitAsync(rest.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await DrainAsync(TimeToStoreEnds, cancellationToken).ConfigureAwait(false);
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        foreach (string queue in handlers.Queues)
            StartLoop(queue, JobOptions.DefaultConcurrencyLimit, stoppingToken);

        RestartingTaskRunner runner = CreateRunner(JobLog.UpkeepFailed, progress: null);
        Task all = Task.WhenAll(
            heartbeat.RunAsync(stoppingToken),
            store is ISharedJobStore ? runner.RunAsync(jobs.RunAsync, stoppingToken) : Task.CompletedTask,
            runner.RunAsync(
                token => MaintainAsync(queue => ServeUndeclaredQueue(queue, stoppingToken), token), stoppingToken),
            runner.RunAsync(RescueAsync, stoppingToken));
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(_loops.Values).ConfigureAwait(false);
    }

    private async Task DrainAsync(TimeSpan longest, CancellationToken cancellationToken)
    {
        using TimeLimit limit = new(longest, clock.Real(), cancellationToken);
        await activeRuns.DrainAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // The host can stop the replicated store before this service.
    private RestartingTaskRunner CreateRunner(Action<ILogger, Exception, TimeSpan> log, StallTracker? progress) => new(
        InitialBackoff,
        (failure, pause) =>
        {
            if (!activeRuns.IsStopping || store.FindRefusal(failure) is null)
                log(logger, failure, pause);
        },
        clock,
        progress);

    private void StartLoop(string queue, int defaultLimit, CancellationToken cancellationToken)
    {
        int concurrencyLimit = options.Value.QueueLimits.TryGetValue(queue, out int limit) ? limit : defaultLimit;
        QueueRunSource source = ActivatorUtilities.CreateInstance<QueueRunSource>(services, queue, concurrencyLimit);
        RestartingTaskRunner runner = CreateRunner(JobLog.StoreFailed, source.Progress);
        RunLoop loop = new(source, attempt, activeRuns, history, clock, logger);
        _loops[queue] = Task.Run(() => runner.RunAsync(loop.RunAsync, cancellationToken), CancellationToken.None);
    }

    private async Task MaintainAsync(Action<string> serve, CancellationToken cancellationToken)
    {
        while (true)
        {
            await access.PauseAsync(Step, clock, cancellationToken).ConfigureAwait(false);
            if (!access.IsHere)
            {
                maintainer.Reset();
            }
            else if (await maintainer.RunAsync(clock.GetUtcNow(), cancellationToken).ConfigureAwait(false) is { } all)
            {
                Volatile.Write(ref _mayRemoveWorkers, 1);
                foreach (QueueStatus left in all.Where(queue => queue is { Due: > 0, IsForOthers: false }))
                    serve(left.Name);
            }
        }
    }

    // The runs of a queue that was renamed would wait forever. Its limits are not known any more, so one runs at a
    // time.
    private void ServeUndeclaredQueue(string queue, CancellationToken cancellationToken)
    {
        bool takesNoRuns = !options.Value.QueueLimits.ContainsKey(queue)
            && handlers.Queues.All(own => options.Value.QueueLimits.TryGetValue(own, out int limit) && limit == 0);
        if (takesNoRuns || _loops.ContainsKey(queue))
            return;

        JobLog.ServesLeftQueue(logger, queue);
        StartLoop(queue, defaultLimit: 1, cancellationToken);
    }

    private async Task RescueAsync(CancellationToken cancellationToken)
    {
        rescue.Forget();
        for (long last = clock.GetTimestamp(); ;)
        {
            await access.PauseAsync(Step, clock, cancellationToken).ConfigureAwait(false);
            TimeSpan elapsed = clock.GetElapsedTime(last);
            last = clock.GetTimestamp();
            if (!access.IsHere)
            {
                rescue.Forget();
                continue;
            }

            await rescue.CheckAsync(elapsed, clock.GetUtcNow(), cancellationToken).ConfigureAwait(false);
            if (Interlocked.Exchange(ref _mayRemoveWorkers, 0) == 1)
                await rescue.RemoveIdleWorkersAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
