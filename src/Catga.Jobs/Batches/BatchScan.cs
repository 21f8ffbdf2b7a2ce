using Catga.Jobs.Planning;

namespace Catga.Jobs.Batches;

/// <summary>One check of a batch: chooses which runs to read, and plans the change. It has no store.</summary>
/// <remarks>
/// Items usually end in order, so a check ends at the first page in which none has ended. Once a minute, a sweep reads
/// all pages. An operator can retry a failed item, so a sweep and the last check also read those.
/// </remarks>
internal sealed class BatchScan
{
    private const int PageSize = 250;

    private static readonly TimeSpan SweepInterval = TimeSpan.FromMinutes(1);

    private readonly JobRun _run;
    private readonly StoredBatch _batch;
    private readonly ItemOutcome[] _outcomes;
    private readonly DateTimeOffset _now;
    private readonly bool _sweeps;
    private readonly IEnumerator<int[]> _pages;
    private int _changeCount;
    private bool _isFinished;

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

    private JobRun Swept => _sweeps ? BatchRuns.WithSweep(_run, _now) : _run;

    /// <summary>Moves to the next page. Returns false if the check is complete.</summary>
    internal bool MoveNext() => _pages.MoveNext();

    /// <summary>Records the states of the runs in the current page. A run that is missing has no entry.</summary>
    internal void Record(IReadOnlyDictionary<Guid, JobRunState> states)
    {
        foreach ((int index, Guid id) in _pages.Current.Zip(Page))
        {
            JobRunState? state = states.TryGetValue(id, out JobRunState found) ? found : null;
            if (_batch.Final is null)
            {
                // A failed final command needs the counts when it is retried.
                _isFinished = state is not (JobRunState.Waiting or JobRunState.Running or JobRunState.Failed);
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
        if (_isFinished)
            return [JobPlanner.Succeed(_run, _now) with { Error = _run.Error }];

        if (_batch.Final is not { } final || _outcomes.Contains(ItemOutcome.Pending))
            return PlanProgress();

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
    private static ItemOutcome ToOutcome(JobRunState? state) => state switch
    {
        JobRunState.Waiting or JobRunState.Running => ItemOutcome.Pending,
        JobRunState.Succeeded => ItemOutcome.Succeeded,
        JobRunState.Cancelled => ItemOutcome.Stopped,
        JobRunState.Skipped => ItemOutcome.Skipped,
        _ => ItemOutcome.Failed,
    };

    private IEnumerable<int[]> ChoosePages()
    {
        if (_batch.Final is null)
        {
            yield return [_outcomes.Length];
            yield break;
        }

        int[] failed = [.. IndexesOf(ItemOutcome.Failed)];
        foreach (int[] page in IndexesOf(ItemOutcome.Pending).Chunk(PageSize))
        {
            int changesBefore = _changeCount;
            yield return page;
            if (_changeCount == changesBefore && !_sweeps)
                yield break;
        }

        foreach (int[] page in _sweeps || !_outcomes.Contains(ItemOutcome.Pending) ? failed.Chunk(PageSize) : [])
            yield return page;
    }

    private IEnumerable<int> IndexesOf(ItemOutcome outcome) =>
        Enumerable.Range(0, _outcomes.Length).Where(index => _outcomes[index] == outcome);
}
