namespace Catga.Raft.Hosting.Runtime;

/// <summary>
/// Applies committed entries to the state, and completes the requests that wait for them. All members must be called on
/// the applier's thread, in the order of the effects, except <see cref="AppliedIndex"/>, <see cref="BeginToApply"/> and
/// <see cref="Stop"/>.
/// </summary>
internal sealed class Applier(NodeServices services, SnapshotTaker snapshots, Action<ClusterConfiguration> configured)
{
    private const int EntriesAtOnce = 64;

    private readonly Dictionary<LogIndex, (Term Term, PendingRequest PendingRequest)> _waitingRequests = [];
    private ClusterConfiguration _configuration = ClusterConfiguration.Empty;
    private Term _appliedTerm;
    private Term _deposedTerm = new(-1);
    private long _appliedIndex;
    private volatile bool _isStopped;

    /// <summary>The last applied entry. Can be read on any thread.</summary>
    public LogIndex AppliedIndex => new(Volatile.Read(ref _appliedIndex));

    /// <summary>Stops applying entries and reporting success. Can be called on any thread.</summary>
    public void Stop() => _isStopped = true;

    /// <summary>Starts or continues after a snapshot. The content is null if the state already has it.</summary>
    public void Begin(SnapshotPoint point, Stream? content)
    {
        // A snapshot does not say whether it contains the commands that are waiting.
        CompleteAllUnknown();
        try
        {
            using (content)
            {
                if (_isStopped)
                    return;
                if (content is not null)
                    SnapshotContent.TryRestore(content, services.State);
            }
        }
        catch (Exception exception)
        {
            throw new InvalidOperationException(
                $"The snapshot of entry {point.Index} could not be restored.", exception);
        }

        _configuration = point.Configuration;
        _appliedTerm = point.Term;
        Volatile.Write(ref _appliedIndex, point.Index.Value);
        snapshots.Reset();
        configured(point.Configuration);
    }

    /// <summary>Completes a request when an entry is applied.</summary>
    public void Await(PendingRequest request, LogIndex index, Term term)
    {
        if (_isStopped || index <= AppliedIndex || (term <= _deposedTerm && !request.LeaveOpen()))
        {
            request.CompleteUnknown();
            return;
        }

        if (_waitingRequests.Remove(index, out (Term Term, PendingRequest PendingRequest) older))
            older.PendingRequest.CompleteUnknown();
        _waitingRequests[index] = (term, request);
    }

    /// <summary>Completes a read. Everything that it must see has been applied.</summary>
    public void Ready(PendingRequest request)
    {
        if (_isStopped)
            request.CompleteUnknown();
        else
            request.Done(AppliedIndex, _appliedTerm, result: null);
    }

    /// <summary>Queues entries for the applier's thread. Must be called on the event loop.</summary>
    public void BeginToApply(IReadOnlyList<LogEntry> entries)
    {
        if (entries.Count <= EntriesAtOnce)
        {
            services.ApplyThread.Post(() => Apply(entries));
            return;
        }

        // After startup, there can be very many entries. Each chunk is freed as soon as it is applied.
        foreach (LogEntry[] part in entries.Chunk(EntriesAtOnce))
        {
            bool isLast = part[^1].Index == entries[^1].Index;
            services.ApplyThread.Post(() => Apply(part, mayTakeSnapshot: isLast));
        }
    }

    public void Apply(IReadOnlyList<LogEntry> entries, bool mayTakeSnapshot = true)
    {
        if (_isStopped)
            return;

        long bytes = 0;
        foreach (LogEntry entry in entries)
        {
            object? result = Apply(entry);
            bytes += entry.SizeBytes;
            if (entry.Term > _appliedTerm)
                RefuseEarlier(entry);
            _appliedTerm = entry.Term;
            Volatile.Write(ref _appliedIndex, entry.Index.Value);
            Answer(entry, result);
        }

        snapshots.Count(entries.Count, bytes);
        if (mayTakeSnapshot)
            snapshots.TakeIfDue(new SnapshotPoint(AppliedIndex, _appliedTerm, _configuration));
    }

    /// <summary>Completes requests after leadership is lost. The next leader may commit or replace them.</summary>
    public void OnLeadershipLost(Term term)
    {
        _deposedTerm = term;
        foreach ((LogIndex index, (Term accepted, PendingRequest request)) in _waitingRequests.ToArray())
        {
            if (accepted <= term && !request.LeaveOpen())
                _waitingRequests.Remove(index);
        }
    }

    /// <summary>Completes all waiting requests as unknown, because nothing more will be applied.</summary>
    public void CompleteAllUnknown()
    {
        foreach ((_, PendingRequest request) in _waitingRequests.Values)
            request.CompleteUnknown();
        _waitingRequests.Clear();
    }

    // Terms rise along the log, so no entry of an earlier term can follow this one.
    private void RefuseEarlier(LogEntry entry)
    {
        foreach ((LogIndex index, (Term accepted, PendingRequest request)) in _waitingRequests.ToArray())
        {
            if (index > entry.Index && accepted < entry.Term && _waitingRequests.Remove(index))
                request.Refuse(new Refusal(RefusalReason.NotLeader, Leader: null, entry.Term));
        }
    }

    private object? Apply(LogEntry entry)
    {
        switch (entry.Kind)
        {
            case EntryKind.Command:
                try
                {
                    return services.State.Apply(entry.Index, entry.Command);
                }
                catch (Exception exception)
                {
                    throw new InvalidOperationException($"Entry {entry.Index} could not be applied.", exception);
                }

            case EntryKind.Configuration:
                _configuration = entry.Configuration!;
                configured(_configuration);
                return null;
            default:
                return null;
        }
    }

    private void Answer(LogEntry entry, object? result)
    {
        if (!_waitingRequests.Remove(entry.Index, out (Term Term, PendingRequest PendingRequest) waiting))
            return;

        // An entry of another term has been committed at this index, so the expected entry will never be applied.
        if (_isStopped)
            waiting.PendingRequest.CompleteUnknown();
        else if (waiting.Term == entry.Term)
            waiting.PendingRequest.Done(entry.Index, entry.Term, result);
        else
            waiting.PendingRequest.Refuse(new Refusal(RefusalReason.NotLeader, Leader: null, entry.Term));
    }
}
