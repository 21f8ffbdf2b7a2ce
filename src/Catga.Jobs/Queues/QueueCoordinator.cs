using Catga.Background;
using Catga.Jobs.Execution;
using Catga.Jobs.Planning;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Queues;

/// <summary>Serves workers: with a database, those in this process, and otherwise those on all nodes.</summary>
internal sealed class QueueCoordinator(
    IRunStore store,
    RunCompleter completer,
    JobWriter writer,
    ConcurrencyKeyScheduler keys,
    QueueRateLimiters rates,
    QueueHolds holds,
    JobOverlapGuard overlap,
    IOptions<JobOptions> options,
    TimeProvider clock)
    : IRequestHandler<ExchangeRuns, ExchangedRuns>, IRequestHandler<Beat, IReadOnlyList<RunClaim>>
{
    public async ValueTask<CatgaResult<ExchangedRuns>> HandleAsync(
        ExchangeRuns request, CancellationToken cancellationToken) =>
        await ExchangeAsync(request, mustRead: true, cancellationToken).ConfigureAwait(false);

    public async ValueTask<CatgaResult<IReadOnlyList<RunClaim>>> HandleAsync(
        Beat request, CancellationToken cancellationToken) =>
        CatgaResult.Success(await BeatAsync(request, cancellationToken).ConfigureAwait(false));

    /// <summary>Stores the heartbeat of a worker, and returns its runs.</summary>
    internal async Task<IReadOnlyList<RunClaim>> BeatAsync(Beat beat, CancellationToken cancellationToken)
    {
        IReadOnlyList<RunClaim> claims = await (store.Queues.Heartbeats is { } heartbeats
            ? heartbeats.BeatAsync(beat.Worker, beat.Progress, cancellationToken)
            : SaveBeatAsync(beat, cancellationToken)).ConfigureAwait(false);
        return [.. claims.Where(claim => claim.Worker == beat.Worker)];
    }

    /// <summary>Whether a worker in this process can claim runs without waiting for its heartbeat.</summary>
    internal bool CanClaimNow() => store.Queues.Heartbeats?.TryPrepare() != false;

    /// <summary>Stores the outcomes that a worker reports, and claims runs for it.</summary>
    /// <param name="request">What the worker reports and wants.</param>
    /// <param name="mustRead">Whether the outcomes' runs arrived without their content, and must be read.</param>
    /// <param name="cancellationToken">Canceled when the worker stops waiting.</param>
    internal async Task<ExchangedRuns> ExchangeAsync(
        ExchangeRuns request, bool mustRead, CancellationToken cancellationToken)
    {
        await completer.SaveAsync(request.Ended, mustRead, cancellationToken).ConfigureAwait(false);
        if (request.Known is not null)
            await ReturnLostAsync(request, cancellationToken).ConfigureAwait(false);
        if (request.Free <= 0)
            return new([], Pause: null);

        DateTimeOffset now = clock.GetUtcNow();
        await holds.EndDueHoldAsync(request.Queue, now, cancellationToken).ConfigureAwait(false);
        bool hasKeys = false;
        if (!request.IsSure)
        {
            IReadOnlyList<(RunStage Stage, DateTimeOffset StartAt)> first = await store.Queues
                .PeekAsync(request.Queue, request.Except ?? [], cancellationToken).ConfigureAwait(false);
            RunStage[] due =
            [
                .. first.Where(each => each.StartAt <= now || each.Stage == RunStage.ReturnsKey)
                    .Select(each => each.Stage),
            ];
            if (due.Length == 0)
                return new([], first.Count == 0 ? null : first.Min(each => each.StartAt) - now);

            hasKeys = due is not [RunStage.Ready];
            if (due.Contains(RunStage.ReturnsKey))
                await keys.PassOnAsync(request.Queue, cancellationToken).ConfigureAwait(false);
            if (due.Contains(RunStage.AsksForKey))
                await keys.GrantKeysAsync(request.Queue, now, cancellationToken).ConfigureAwait(false);
        }

        (IReadOnlyList<JobRun> runs, TimeSpan? retryAfter) =
            await TakeAsync(request, now, cancellationToken).ConfigureAwait(false);
        bool mayHaveMore = runs.Count > 0;
        var last = runs as QueueDrainedClaimBatch;
        runs = await overlap.KeepAsync(runs, cancellationToken).ConfigureAwait(false);
        if (retryAfter is not null)
            return new(runs, retryAfter, hasKeys);
        if (last?.Count == runs.Count && !hasKeys && !(last.Next <= now))
            return new(runs, last.Next - now);

        return new(runs, mayHaveMore || hasKeys || request.IsSure ? TimeSpan.Zero : null, hasKeys);
    }

    private async Task<IReadOnlyList<RunClaim>> SaveBeatAsync(Beat beat, CancellationToken cancellationToken)
    {
        for (bool isSaved = false; !isSaved;)
        {
            CoordinationRecord record =
                await store.Queues.FindRecordAsync(beat.Worker, cancellationToken).ConfigureAwait(false);
            record = record with { Progress = beat.Progress, SilentMilliseconds = 0 };
            isSaved = await store.SaveAsync(new() { Coordination = record }, cancellationToken).ConfigureAwait(false);
        }

        return await store.Queues.ReadClaimsAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Claims runs, and says when to ask again if a rate limit or another process holds some back.</summary>
    private async Task<(IReadOnlyList<JobRun> Runs, TimeSpan? RetryAfter)> TakeAsync(
        ExchangeRuns request, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (store.Queues.Heartbeats is { } heartbeats)
            await heartbeats.PrepareAsync(cancellationToken).ConfigureAwait(false);

        RunQuery query = new(request.Queue, RunStage.Ready, request.Free)
        {
            Until = now,
            Except = request.Except ?? [],
            IsForWorker = true,
        };
        bool hasTotal = options.Value.TotalQueueLimits.TryGetValue(request.Queue, out int total);
        QueueRateLimiter? rate = rates.Find(request.Queue);
        if (!hasTotal && rate is null && await store.Queues
            .TryClaimAsync(query, request.Worker, request.Node, cancellationToken).ConfigureAwait(false) is { } claimed)
        {
            return (claimed, null);
        }

        // Every claim in a limited queue also updates the queue version, so a count can never be too low.
        CoordinationRecord? queueVersion = hasTotal || rate is not null
            ? await store.Queues.ReadQueueVersionAsync(request.Queue, cancellationToken).ConfigureAwait(false)
            : null;
        if (rate is not null)
        {
            query = query with { Max = int.Min(query.Max, rate.CountPermits(queueVersion!)) };
            if (query.Max == 0)
                return ([], rate.TimeToNextCheck);
        }

        if (hasTotal)
        {
            IReadOnlyList<RunClaim> claims =
                await store.Queues.ReadClaimsAsync(cancellationToken).ConfigureAwait(false);
            query =
                query with { Max = int.Min(query.Max, total - claims.Count(claim => claim.Queue == request.Queue)) };
            if (query.Max <= 0)
                return ([], null);
        }

        IReadOnlyList<JobRun> ready = await store.Queues.FindAsync(query, cancellationToken).ConfigureAwait(false);
        long sent = clock.GetTimestamp();
        queueVersion = rate is null ? queueVersion : RateLimitStamp.Renew(queueVersion!);
        IReadOnlyList<JobRun> saved = await writer.SaveFirstAsync(
            [.. ready.Select(run => (JobRun[])[run.Claim(request.Worker, request.Node, now)])],
            queueVersion,
            cancellationToken).ConfigureAwait(false);
        if (rate is null || saved.Count == 0)
            return (saved, saved.Count < ready.Count ? TimeSpan.Zero : null);

        rate.RecordClaim(queueVersion!, saved.Count, sent);
        return (saved, rate.TimeToNextCheck);
    }

    // A worker sends its requests for a queue one at a time, so no response to it is still in flight.
    private async Task ReturnLostAsync(ExchangeRuns request, CancellationToken cancellationToken)
    {
        IReadOnlyList<RunClaim> claims = await store.Queues.ReadClaimsAsync(cancellationToken).ConfigureAwait(false);
        Guid[] lost =
        [
            .. claims.Where(claim => claim.Worker == request.Worker && claim.Queue == request.Queue)
                .Select(claim => claim.Id).Except(request.Known!),
        ];
        if (lost.Length == 0)
            return;

        IReadOnlyList<JobRun> runs = await store.FindRunsAsync(lost, cancellationToken).ConfigureAwait(false);
        AttemptOutcome[] returned =
        [
            .. runs.Where(run => run.State == JobRunState.Running && run.Worker == request.Worker)
                .Where(run => run.Key is null || request.KnownKeys?.Contains(run.Key) != true)
                .Select(run => new AttemptOutcome(run, AttemptOutcomeKind.Interrupted)),
        ];
        await completer.SaveAsync(returned, mustRead: false, cancellationToken).ConfigureAwait(false);
    }
}
