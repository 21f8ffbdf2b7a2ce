using System.Diagnostics;
using System.Text;
using Catga.Jobs;
using Catga.Jobs.Batches;
using Catga.Messaging;
using Catga.Outbox;
using Catga.Startup;
using Catga.Testing.Clusters;

namespace Catga.Testing;

/// <summary>Lets a test wait for an application's background work.</summary>
public static class BackgroundWork
{
    private const int MaxListed = 1_000;

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Waits until no run or outbox event is due or running, including any that they cause. This method does not
    /// advance time, so it leaves future work, retry backoffs and throttled or held queues pending. It does not wait
    /// for a broker.
    /// </summary>
    /// <param name="services">The services of a started application or a <see cref="TestCluster"/> node.</param>
    /// <param name="timeout">How long to wait, in real time. Default: 30 seconds.</param>
    /// <returns>The runs and events that failed or are waiting for a retry; empty if all succeeded.</returns>
    /// <exception cref="TimeoutException">Some runs did not finish in time.</exception>
    public static async Task<IReadOnlyList<JobRun>> RunUntilIdleAsync(
        this IServiceProvider services, TimeSpan? timeout = null)
    {
        IJobScheduler? jobs = services.GetService<IJobScheduler>();
        IOutboxStore? outbox = FindOutbox(services);
        if (jobs is null && outbox is null)
            throw new InvalidOperationException("The application has no jobs and no outbox. Call AddJobs().");

        CustomRelayMonitor? monitor = services.GetService<CustomRelayMonitor>();
        TimeProvider clock = services.GetService<TimeProvider>() ?? TimeProvider.System;
        long start = Stopwatch.GetTimestamp();
        using PeriodicTimer steps = new(RunningClock.Step);

        // Require three idle checks, because work can move between the outbox, queues and scheduler as they are read.
        for (int idle = 0; idle < 3;)
        {
            List<string> busy = await FindBusyAsync(jobs, outbox, monitor, clock.GetUtcNow()).ConfigureAwait(false);
            idle = busy.Count == 0 ? idle + 1 : 0;
            if (busy.Count > 0 && Stopwatch.GetElapsedTime(start) > (timeout ?? DefaultTimeout))
                throw new TimeoutException($"Some runs did not finish. Was the host started? {string.Join(' ', busy)}");

            // Wake the job loops, because the test clock may have advanced just before one of them set its timer.
            if (busy.Count > 0)
                services.GetService<JobSignals>()?.WakeAll();
            await steps.WaitForNextTickAsync().ConfigureAwait(false);
        }

        IOutboxList? events = (outbox as IListedOutbox)?.List;
        return
        [
            .. await FindAsync(jobs, new() { State = JobRunState.Failed }).ConfigureAwait(false),
            .. await FindAsync(jobs, new() { State = JobRunState.Waiting, IsRetried = true }).ConfigureAwait(false),
            .. await FindAsync(events, MessageState.Failed).ConfigureAwait(false),
            .. await FindAsync(events, MessageState.Retried).ConfigureAwait(false),
        ];
    }

    private static IOutboxStore? FindOutbox(IServiceProvider services) =>
        services.GetServices<ProcessPart>().Any(part => part.Kind == ProcessPartKind.Relay)
        && (services.GetService<ExternalBus>() is null || services.GetService<RecordingMessageBus>() is not null)
            ? services.GetService<IOutboxStore>()
            : null;

    private static async Task<List<string>> FindBusyAsync(
        IJobScheduler? jobs, IOutboxStore? outbox, CustomRelayMonitor? monitor, DateTimeOffset now)
    {
        IReadOnlyList<OutboxMessage> due = outbox is null
            ? []
            : await CustomRelayMonitor.InspectAsync(monitor, outbox, 1, CancellationToken.None).ConfigureAwait(false);
        IReadOnlyList<QueueStatus> queues =
            jobs is null ? [] : (await jobs.ReadQueuesAsync().ConfigureAwait(false)).GetValueOrThrow();
        List<string> busy =
        [
            .. due.Select(each => $"Event {each.Name} is due."),
            .. queues.Where(each => IsBusy(each, now)).Select(each => $"{each}"),
        ];
        RunSearch open = new() { State = JobRunState.Waiting, Queue = BatchRuns.Queue };
        bool hasBatches = busy.Count == 0 && queues.Any(each => each.Name == BatchRuns.Queue);
        foreach (JobRun run in hasBatches ? await FindAsync(jobs, open).ConfigureAwait(false) : [])
        {
            if (await IsBatchDueAsync(jobs!, run).ConfigureAwait(false))
                busy.Add($"A batch has not continued yet: {run.Id}.");
        }

        return busy;
    }

    // A batch is about to continue, unless one of its items waits, such as for a retry.
    private static async Task<bool> IsBatchDueAsync(IJobScheduler jobs, JobRun run)
    {
        if (!BatchRuns.IsBatch(run) || !BatchRuns.HasOpenItems(run))
            return BatchRuns.IsPage(run);

        foreach (Guid id in StoredBatch.Read(run).FindItems(ItemOutcome.Pending, ItemOutcome.Failed))
        {
            if (await jobs.FindRunAsync(id).ConfigureAwait(false) is { IsSuccess: true, Value.EndedAt: null })
                return BatchRuns.IsStopRequested(run);
        }

        return true;
    }

    private static async Task<IReadOnlyList<JobRun>> FindAsync(IJobScheduler? jobs, RunSearch search) => jobs is null
        ? []
        : (await jobs.FindRunsAsync(search with { Max = MaxListed }).ConfigureAwait(false)).GetValueOrThrow();

    private static async Task<IEnumerable<JobRun>> FindAsync(IOutboxList? events, MessageState state) => events is null
        ? []
        : (await events.ReadAsync(state, after: 0, MaxListed, CancellationToken.None).ConfigureAwait(false))
            .Select(listed => listed.Message).Select(message => new JobRun
            {
                Id = message.Id,
                Job = "",
                Message = message.Name,
                Content = Encoding.UTF8.GetString(message.Payload.Span),
                DueAt = message.CreatedAt,
                StartAt = message.DueAt ?? message.CreatedAt,
                State = state == MessageState.Failed ? JobRunState.Failed : JobRunState.Waiting,
                Starts = message.Attempts,
                Failures = message.Attempts,
                Error = message.LastError,
            });

    // A blocked run is about to get its key, unless another run holds the key during a retry backoff.
    private static bool IsBusy(QueueStatus queue, DateTimeOffset now) => queue.Running > 0
        || (!queue.IsThrottled && !(queue.HeldUntil > now) && queue is { Due: > 0 } or { Blocked: > 0, Retried: 0 });
}
