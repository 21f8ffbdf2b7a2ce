using Catga.Jobs.Planning;

namespace Catga.Jobs.Batches;

/// <summary>One check of a batch: chooses which runs to read, and plans the change. It has no store.</summary>
/// <remarks>
/// Items usually end in order, so a check ends at the first page in which none has ended. Once a minute, a sweep reads
/// all pages. An earlier release retries an item without telling its batch, so a sweep and the last check before
/// the final command also read the failed items.
/// </remarks>
internal sealed class BatchScan
{
    private const int PageSize = 250;

    private static readonly TimeSpan SweepInterval = TimeSpan.FromMinutes(1);

    private readonly JobRun _run;
    private readonly ItemOutcome[] _outcomes;
    private readonly DateTimeOffset _now;
    private readonly bool _sweeps;
    private readonly IEnumerator<int[]> _pages;
    private StoredBatch _batch;
    private int _changeCount;

    internal BatchScan(JobRun run, DateTimeOffset now)
    {
        (_run, _batch, _now) = (run, StoredBatch.Read(run), JobPlanner.Round(now));
        _outcomes = _batch.ReadOutcomes();
        _sweeps = (now - BatchRuns.SweptAt(run)).Duration() >= SweepInterval;
        _pages = ChoosePages().GetEnumerator();
    }

    /// <summary>Whether some items may still be in a <see cref="BatchPage"/>, so that they have no run yet.</summary>
    internal bool HasPages { get; init; }

    /// <summary>The IDs of the runs in the current page.</summary>
    internal IEnumerable<Guid> Page => _pages.Current.Select(index => StoredBatch.IdAt(_batch.FirstId, index));

    // A failed final command needs the counts when it is retried, so its batch stays open.
    private bool AwaitsFinal => _batch.FinalOutcome is ItemOutcome.Pending or ItemOutcome.Failed;

    private JobRun Swept => _sweeps ? BatchRuns.WithSweep(_run, _now) : _run;

    /// <summary>Moves to the next page. Returns false if the check is complete.</summary>
    internal bool MoveNext() => _pages.MoveNext();

    /// <summary>Records the states of the runs in the current page. A run that is missing has no entry.</summary>
    internal void Record(IReadOnlyDictionary<Guid, JobRunState> states)
    {
        foreach ((int index, Guid id) in _pages.Current.Zip(Page))
        {
            JobRunState? state = states.TryGetValue(id, out JobRunState found) ? found : null;
            if (index == _outcomes.Length)
            {
                ItemOutcome outcome = state is null ? ItemOutcome.Stopped : ToOutcome(state);
                _changeCount += outcome == _batch.FinalOutcome ? 0 : 1;
                _batch = _batch with { FinalOutcome = outcome };
            }
            else if (_outcomes[index] != ToOutcome(state) && (state is not null || !HasPages))
            {
                _outcomes[index] = ToOutcome(state);
                _changeCount++;
            }
        }
    }

    /// <summary>Returns the runs to store: none, the batch, or the batch and its final command.</summary>
    internal JobRun[] Plan()
    {
        if (_outcomes.Contains(ItemOutcome.Pending))
            return PlanProgress();
        if (_batch.Final is not { } final)
            return AwaitsFinal ? PlanProgress() : [End()];

        // The command is backdated like an enqueued one, for replicas whose clocks are behind.
        return
        [
            Swept with { Content = (_batch.WithOutcomes(_outcomes) with { Final = null }).Write() },
            final with { DueAt = _now, StartAt = _now - TimeSpan.FromSeconds(1) },
        ];
    }

    /// <summary>Returns the batch with the outcomes of its items, or nothing if it has not changed.</summary>
    internal JobRun[] PlanProgress() =>
        _sweeps || _changeCount > 0 ? [Swept with { Content = _batch.WithOutcomes(_outcomes).Write() }] : [];

    // The history keeps an item until its batch has seen it, so a missing item has failed and was discarded.
    internal static ItemOutcome ToOutcome(JobRunState? state) => state switch
    {
        JobRunState.Waiting or JobRunState.Running => ItemOutcome.Pending,
        JobRunState.Succeeded => ItemOutcome.Succeeded,
        JobRunState.Cancelled => ItemOutcome.Stopped,
        JobRunState.Skipped => ItemOutcome.Skipped,
        _ => ItemOutcome.Failed,
    };

    private JobRun End() => JobPlanner.Succeed(_run, _now) with
    {
        State = _outcomes.Append(_batch.FinalOutcome).Contains(ItemOutcome.Stopped)
            ? JobRunState.Cancelled
            : JobRunState.Succeeded,
        Content = _batch.WithOutcomes(_outcomes).Write(),
        Error = _run.Error,
    };

    private IEnumerable<int[]> ChoosePages()
    {
        if (_batch.Final is null && AwaitsFinal)
            yield return [_outcomes.Length];

        int[] failed = [.. IndexesOf(ItemOutcome.Failed)];
        foreach (int[] page in IndexesOf(ItemOutcome.Pending).Chunk(PageSize))
        {
            int changesBefore = _changeCount;
            yield return page;
            if (_changeCount == changesBefore && !_sweeps)
                yield break;
        }

        bool isLast = _batch.Final is not null && !_outcomes.Contains(ItemOutcome.Pending);
        foreach (int[] page in _sweeps || isLast ? failed.Chunk(PageSize) : [])
            yield return page;
    }

    private IEnumerable<int> IndexesOf(ItemOutcome outcome) =>
        Enumerable.Range(0, _outcomes.Length).Where(index => _outcomes[index] == outcome);
}
