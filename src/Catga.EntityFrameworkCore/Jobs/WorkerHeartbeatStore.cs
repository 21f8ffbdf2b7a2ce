using Catga.EntityFrameworkCore.Leases;
using Catga.EntityFrameworkCore.Tables;
using Catga.Jobs;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>The part of a heartbeat that updates the worker's record and reads which worker has which runs.</summary>
internal sealed class WorkerHeartbeatStore : IHeartbeatStore, IHeartbeatParticipant
{
    private static readonly TimeSpan Recent = TimeSpan.FromSeconds(1.5);

    private readonly ProcessHeartbeat _heartbeat;
    private readonly TimeProvider _clock;
    private readonly ChangeSignal _answered = new();
    private volatile Request? _request;
    private volatile ClaimsSnapshot? _snapshot;
    private volatile bool _needsConnection;
    private bool _isWanted;

    internal WorkerHeartbeatStore(ProcessHeartbeat heartbeat, TimeSpan? lease, TimeProvider clock)
    {
        _heartbeat = heartbeat;
        Lease = lease;
        _clock = clock;
        heartbeat.Worker = this;
    }

    public TimeSpan? Lease { get; }

    public bool WaitsForPooler => _heartbeat.WaitsForPooler;

    public bool NeedsConnection => _needsConnection;

    public IReadOnlyList<RunClaim>? RecentClaims =>
        _snapshot is { } snapshot && _clock.GetElapsedTime(snapshot.At) < Recent ? snapshot.Claims : null;

    public ValueTask PrepareAsync(CancellationToken cancellationToken) =>
        TryPrepare() ? default : new(_heartbeat.BeatNowAsync(_answered.Next, cancellationToken));

    public bool TryPrepare()
    {
        _needsConnection = _isWanted = true;
        return _heartbeat.IsConnected;
    }

    public async Task<IReadOnlyList<RunClaim>> BeatAsync(
        string worker, string? progress, CancellationToken cancellationToken)
    {
        Request request = new(worker, progress);
        while (request.Claims is null)
        {
            _request = request;
            _needsConnection = true;
            await _heartbeat.BeatNowAsync(_answered.Next, cancellationToken).ConfigureAwait(false);
        }

        return request.Claims;
    }

    public ValueTask RestAsync() => Interlocked.Exchange(ref _isWanted, value: false) ? default : DisposeAsync();

    public ValueTask DisposeAsync()
    {
        _needsConnection = false;
        return default;
    }

    public void AddTo(HeartbeatBatch batch)
    {
        // A worker must not get claims that were read before it asked, because its newest runs would look lost.
        Request? request = _request is { Claims: null } open ? open : null;
        if (request is not null)
            AddWorkerRecord(batch, request.Worker, request.Progress);
        long start = _clock.GetTimestamp();
        IReadOnlyList<RunClaim> claims = batch.Read(RunQueries.Claims, RunQueries.ReadClaim);
        batch.Then(_ =>
        {
            _snapshot = new(claims, start);
            request?.Claims = claims;
            _answered.Fire();
            return Task.CompletedTask;
        });
    }

    // Other processes also update the record when they count missed heartbeats, and remove it when the worker is idle.
    private static void AddWorkerRecord(HeartbeatBatch batch, string worker, string? progress)
    {
        TableStatements marks = new(batch.Context, typeof(WorkMarkRow));
        (string, object?) name = (nameof(WorkMarkRow.Name), worker);
        (string, object?)[] values =
            [(nameof(WorkMarkRow.Progress), progress), (nameof(WorkMarkRow.SilentMilliseconds), 0)];
        IReadOnlyList<bool> found = batch.Read(marks.Find(name), static _ => true);
        batch.Write(marks.Raise(nameof(WorkMarkRow.Version), values, name));
        batch.Then(token => found.Count > 0
            ? Task.CompletedTask
            : marks.Insert([name, (nameof(WorkMarkRow.Version), 1L), .. values]).RunAsync(token));
    }

    private sealed record Request(string Worker, string? Progress)
    {
        internal IReadOnlyList<RunClaim>? Claims { get; set; }
    }

    private sealed record ClaimsSnapshot(IReadOnlyList<RunClaim> Claims, long At);
}
