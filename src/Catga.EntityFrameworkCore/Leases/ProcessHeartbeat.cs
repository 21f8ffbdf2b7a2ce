using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Catga.Background;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Leases;

/// <summary>
/// The single heartbeat of a process. Each beat shows that the process is alive, renews its leases, includes the
/// worker's heartbeat, and reads the heartbeats of the other processes.
/// </summary>
/// <remarks>
/// Unless the processes monitor each other, it runs only while this process has a lease or runs, and keeps its
/// connection open only for runs.
/// </remarks>
internal sealed class ProcessHeartbeat(
    ApplicationDatabase database,
    ProcessLivenessMonitor processes,
    ConnectionPoolerMonitor pooler,
    IOptions<EntityFrameworkOptions> options,
    TimeProvider clock)
    : LifecycleService, IDisposable
{
    internal const int BeatsPerLease = 5;

    private readonly CancellationTokenSource _stopped = new();
    private readonly DatabaseHeartbeatConnection _connection = new(database, pooler);
    private readonly ChangeSignal _woken = new();
    private readonly Lock _lock = new();
    private TaskCompletionSource<Exception?>? _requestedBeat;
    private Task _runTask = Task.CompletedTask;
    private bool _isRunning;
    private volatile bool _monitorsOthers;
    private int _failures;

    /// <summary>The leases that this process can take, by the name of their work.</summary>
    internal ConcurrentDictionary<string, WorkLease> Leases { get; } = [];

    internal IHeartbeatParticipant? Worker { get; set; }

    internal bool IsConnected => _connection.IsOpen;

    internal bool WaitsForPooler => _connection.WaitsForPooler;

    private TimeSpan Interval => options.Value.RelayLease / BeatsPerLease;

    private bool KeepsConnection => _monitorsOthers || Worker is { NeedsConnection: true };

    private HeldLease[] HeldLeases => [.. Leases.Values.Select(lease => lease.HeldLease).OfType<HeldLease>()];

    /// <summary>Starts renewing a lease. After a crash, others can free it only if a heartbeat recorded it.</summary>
    internal void StartRenewing()
    {
        if (_monitorsOthers)
            _ = RequestBeatAsync();
        else
            Begin();
    }

    /// <summary>Sends a heartbeat now. The next regular one follows an interval later.</summary>
    /// <param name="answered">Completes when the caller has its result, which can be before the heartbeat ends.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    internal async Task BeatNowAsync(Task answered, CancellationToken cancellationToken)
    {
        Task<Exception?> beat = RequestBeatAsync();
        await Task.WhenAny(answered, beat).WaitAsync(_stopped.Token).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (!answered.IsCompleted && await beat.ConfigureAwait(false) is { } failure)
            ExceptionDispatchInfo.Throw(failure);
    }

    /// <summary>Records that a process has exited, so that this one need not wait for its heartbeat timeout.</summary>
    internal void RecordProcessExit(long process)
    {
        if (_monitorsOthers && processes.RecordProcessExit(process))
            _ = RequestBeatAsync();
    }

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        _monitorsOthers = options.Value.EndsFrozenTransactions;
        if (_monitorsOthers)
            _ = RequestBeatAsync();
        return Task.CompletedTask;
    }

    // Stops last, because handlers can still run while other services stop.
    public override async Task StoppedAsync(CancellationToken cancellationToken)
    {
        await _stopped.CancelAsync().ConfigureAwait(false);
        await _runTask.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // A host that fails at startup is disposed without being stopped, so stop the loop here too.
    public void Dispose() => _stopped.Cancel();

    private void Begin()
    {
        lock (_lock)
        {
            if (_isRunning)
                return;
            _isRunning = true;
            _runTask = RunAsync(_stopped.Token);
        }
    }

    private Task<Exception?> RequestBeatAsync()
    {
        Task<Exception?> answer;
        lock (_lock)
            answer = (_requestedBeat ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        _woken.Fire();
        Begin();
        return answer;
    }

    // There is no backoff after failures, because the other processes would consider this one frozen.
    private async Task RunAsync(CancellationToken cancellationToken)
    {
        for (bool isLate = false; !cancellationToken.IsCancellationRequested;)
        {
            TimeSpan waited =
                isLate ? TimeSpan.Zero : await WaitForNextBeatAsync(cancellationToken).ConfigureAwait(false);
            if (!KeepsConnection)
                await _connection.CloseAsync().ConfigureAwait(false);
            TaskCompletionSource<Exception?>? requested;
            lock (_lock)
            {
                requested = _requestedBeat;
                _requestedBeat = null;
                _isRunning = requested is not null || KeepsConnection || IsConnected || HeldLeases.Length > 0;
                if (!_isRunning)
                    return;
            }

            long start = clock.GetTimestamp();
            Exception? failure = await TryBeatAsync(waited, cancellationToken).ConfigureAwait(false);
            if (!KeepsConnection)
                await _connection.CloseAsync().ConfigureAwait(false);
            requested?.SetResult(failure);
            isLate = clock.GetElapsedTime(start) >= Interval;
        }

        await _connection.CloseAsync().ConfigureAwait(false);
    }

    /// <summary>Waits for the next heartbeat. Returns the delay, excluding time when this process was frozen.</summary>
    private async Task<TimeSpan> WaitForNextBeatAsync(CancellationToken cancellationToken)
    {
        Task woken = _woken.Next;
        long start = clock.GetTimestamp();
        if (Volatile.Read(ref _requestedBeat) is not null)
            return TimeSpan.Zero;

        await woken.WaitAsync(Interval, clock, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return woken.IsCompleted && clock.GetElapsedTime(start) is var time && time < Interval ? time : Interval;
    }

    private async Task<Exception?> TryBeatAsync(TimeSpan waited, CancellationToken cancellationToken)
    {
        for (int attempt = 1; !cancellationToken.IsCancellationRequested; attempt++)
        {
            bool wasConnected = IsConnected;
            try
            {
                await _connection.RunAsync(
                    (context, token) => BeatAsync(context, wasConnected, waited, token),
                    KeepsConnection ? options.Value.RelayLease : null,
                    cancellationToken).ConfigureAwait(false);
                _failures = 0;
                return null;
            }
            catch (Exception failure)
            {
                // One lost connection is not reported, and the next one from the pool may be broken too.
                _failures++;
                processes.ResetTimeouts();
                if (cancellationToken.IsCancellationRequested || wasConnected
                    || (attempt == 2 && failure is TimeoutException))
                {
                    continue;
                }

                if (_monitorsOthers && (_failures >= BeatsPerLease || (attempt > 1 && failure is TimeoutException)))
                    processes.RecordFailure(failure);
                Array.ForEach(HeldLeases, held => held.RecordFailure(failure, WaitsForPooler));
                return failure;
            }
        }

        return new OperationCanceledException(cancellationToken);
    }

    private async Task BeatAsync(
        DbContext context, bool isConnected, TimeSpan waited, CancellationToken cancellationToken)
    {
        long start = clock.GetTimestamp();
        HeldLease[] held = HeldLeases;
        if (!SessionTag.IsSupported(context))
            _monitorsOthers = false;
        if (!KeepsConnection && held.Length == 0)
            return;

        if (!isConnected)
            await _connection.ConnectAsync(context, cancellationToken).ConfigureAwait(false);
        bool monitorsOthers = _monitorsOthers;
        using HeartbeatBatch batch = new(context);
        IReadOnlyList<HeartbeatRow> rows = HeartbeatRow.ReadAll(batch, monitorsOthers);
        batch.Then(_ =>
        {
            _connection.RecordResponse();
            foreach (HeartbeatRow row in rows)
                Leases.GetValueOrDefault(row.Name)?.RecordRow(row.Token, row.Time);
            return Task.CompletedTask;
        });
        if (monitorsOthers)
            processes.AddTo(batch, rows, Leases, waited);

        // After a failure, the statements run one by one, and those whose rows a transaction can lock come last. So a
        // lock cannot make this process look frozen.
        Array.Find(held, lease => lease.Resource == FenceName.Jobs)?.AddRenewal(batch, rows, start);
        if (KeepsConnection)
            Worker?.AddTo(batch);
        Array.Find(held, lease => lease.Resource == FenceName.Outbox)?.AddRenewal(batch, rows, start);
        pooler.AddTo(batch);
        await batch.RunAsync(together: _failures == 0 && SessionTag.IsSupported(context), cancellationToken)
            .ConfigureAwait(false);
        if (monitorsOthers)
            processes.RecordSuccess();
    }
}
