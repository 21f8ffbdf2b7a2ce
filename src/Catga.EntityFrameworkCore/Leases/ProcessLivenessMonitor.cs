using System.Collections.Concurrent;
using System.Data;
using System.Data.Common;
using Catga.Background;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Leases;

/// <summary>
/// The part of a heartbeat that shows that this process is alive. It also terminates the sessions of unresponsive
/// processes, and those whose connections this process has lost.
/// </summary>
/// <remarks>
/// The database cannot tell a frozen process from a handler that waits for another service, so each process keeps
/// updating a row in the fence table. The row has the name <c>process/{id}/{lease in milliseconds}</c>, and the last
/// token with which the process has published messages. A process that has run the jobs has a second row for that
/// token, whose name ends with <c>/jobs</c>. Earlier releases read and write the same rows.
/// </remarks>
internal sealed class ProcessLivenessMonitor(
    SessionTag sessionTag,
    StalledWorkMonitor monitor,
    IOptions<EntityFrameworkOptions> options,
    TimeProvider clock,
    ILogger<ProcessHeartbeat> logger)
{
    private const string CannotBeat =
        "The heartbeat of this process fails, so other processes may treat it as frozen, and it cannot monitor them.";

    private const string CannotTag =
        "The database rejects named locks, so Catga cannot end the transactions of a frozen process. Allow named "
        + "locks, or set Catga:Database:EndsFrozenTransactions to false.";

    private const string CannotEnd =
        "This process may not end the database sessions of a frozen process or a lost connection (permission denied), "
        + "so their locks remain. Give all replicas the same database user, or grant pg_signal_backend on PostgreSQL, "
        + "or PROCESS and CONNECTION ADMIN on MariaDB.";

    private readonly ConcurrentDictionary<long, bool> _endedProcesses = [];
    private Dictionary<HeartbeatRow, TimeSpan> _silences = [];
    private (string Reason, Exception Cause)? _refusal;
    private DbContextId? _introducedContext;
    private DateTime _shownUntil;

    private TimeSpan Lease => options.Value.RelayLease;

    private StallTracker Progress => field ??= monitor.Watch("heartbeat", stallThreshold: TimeSpan.Zero);

    /// <summary>Records that a process has exited. Returns false if that was already known.</summary>
    internal bool RecordProcessExit(long process) => _endedProcesses.TryAdd(process, value: true);

    /// <summary>Restarts the timeouts, because no process can send heartbeats while the database is down.</summary>
    internal void ResetTimeouts() => _silences = [];

    internal void RecordFailure(Exception failure) => Report((CannotBeat, failure));

    internal void RecordSuccess() => Report(_refusal);

    /// <summary>Adds this process's rows to a heartbeat, and the check for unresponsive processes.</summary>
    /// <param name="batch">The heartbeat.</param>
    /// <param name="rows">The rows that it reads.</param>
    /// <param name="leases">The leases that this process can take.</param>
    /// <param name="waited">The delay before the heartbeat. Only these delays count toward a timeout.</param>
    internal void AddTo(
        HeartbeatBatch batch,
        IReadOnlyList<HeartbeatRow> rows,
        IReadOnlyDictionary<string, WorkLease> leases,
        TimeSpan waited)
    {
        // The value must change each time, even if the clock has stopped, and in a column without fractional seconds.
        DateTime until = clock.GetUtcNow().UtcDateTime + Lease;
        _shownUntil = until > _shownUntil.AddSeconds(1) ? until : _shownUntil.AddSeconds(1);
        string name = $"{HeartbeatRow.Prefix}{sessionTag.Id}/{(long)Lease.TotalMilliseconds}";
        Show(batch, rows, name, leases.GetValueOrDefault(FenceName.Outbox)?.LastToken ?? 0);
        if (leases.GetValueOrDefault(FenceName.Jobs)?.LastToken is { } jobs)
            Show(batch, rows, $"{name}/{FenceName.Jobs}", jobs);

        batch.Then(async token =>
        {
            _refusal = null;
            await KeepOwnSessionsAsync(batch.Context, token).ConfigureAwait(false);
            Dictionary<HeartbeatRow, TimeSpan> silences = _silences = rows
                .Where(row => row.Owner is { } owner && owner.Id != sessionTag.Id)
                .ToDictionary(row => row, row => _silences.TryGetValue(row, out TimeSpan old) ? old + waited : default);
            foreach (HeartbeatRow[] owned in silences.Keys.GroupBy(row => row.Owner, (_, owned) => owned.ToArray()))
            {
                await EvictIfDeadAsync(batch.Context, owned, owned.Min(row => silences[row]), leases, token)
                    .ConfigureAwait(false);
            }
        });
    }

    private void Show(HeartbeatBatch batch, IReadOnlyList<HeartbeatRow> rows, string row, long token)
    {
        TableStatements fences = new(batch.Context, typeof(FenceRow));
        (string, object?) name = (nameof(FenceRow.Resource), row);
        (string, object?)[] values = [(nameof(FenceRow.Token), token), (nameof(FenceRow.HeldUntil), _shownUntil)];
        batch.Write(fences.Update(values, name));
        batch.Then(cancelled => rows.Any(each => each.Name == row)
            ? Task.CompletedTask
            : fences.Insert([name, .. values]).RunAsync(cancelled));
    }

    private async Task KeepOwnSessionsAsync(DbContext context, CancellationToken cancellationToken)
    {
        // If the server rejects the session tag, that must not make any handler fail.
        if (_introducedContext != context.ContextId
            && !await TryAsync(context, CannotTag, sessionTag.TestTagAsync(context, cancellationToken))
                .ConfigureAwait(false))
        {
            return;
        }

        _introducedContext = context.ContextId;
        sessionTag.UseFor(Lease);
        Task<int> ending = sessionTag.EndLostSessionsAsync(context, cancellationToken);
        if (await TryAsync(context, CannotEnd, ending).ConfigureAwait(false)
            && await ending.ConfigureAwait(false) is > 0 and var sessions)
        {
            WorkLeaseLog.OwnSessionsEnded(logger, sessions);
        }
    }

    private async Task EvictIfDeadAsync(
        DbContext context,
        HeartbeatRow[] owned,
        TimeSpan silence,
        IReadOnlyDictionary<string, WorkLease> leases,
        CancellationToken cancellationToken)
    {
        (long process, long milliseconds) = owned[0].Owner!.Value;
        bool hasEnded = _endedProcesses.TryRemove(process, out _);
        if (!hasEnded && silence.TotalMilliseconds < milliseconds)
            return;

        // If the server rejects this, the rows stay, so that this process or another one tries again.
        Task<int> ending = SessionTag.EndSessionsAsync(context, process, cancellationToken);
        if (!await TryAsync(context, CannotEnd, ending).ConfigureAwait(false))
            return;
        if (await ending.ConfigureAwait(false) is > 0 and var sessions)
            WorkLeaseLog.SessionsEnded(logger, sessions, silence);

        TableStatements fences = new(context, typeof(FenceRow));
        foreach (HeartbeatRow row in owned)
        {
            // A renewal that waited for one of those sessions succeeds now, and would extend the lease.
            (string, object?)[] held = [(nameof(FenceRow.Resource), row.Work), (nameof(FenceRow.Token), row.Token)];
            await fences.Update([(nameof(FenceRow.HeldUntil), null)], held).RunAsync(cancellationToken)
                .ConfigureAwait(false);
            leases.GetValueOrDefault(row.Work)?.RecordFreed();
            await fences.Delete((nameof(FenceRow.Resource), row.Name)).RunAsync(cancellationToken)
                .ConfigureAwait(false);
        }
    }

    // A rejected statement must not stop the rest of the heartbeat.
    private async Task<bool> TryAsync(DbContext context, string reason, Task work)
    {
        try
        {
            await work.ConfigureAwait(false);
            return true;
        }
        catch (Exception refusal) when (refusal is DbException or UnauthorizedAccessException
            && context.Database.GetDbConnection().State == ConnectionState.Open)
        {
            _refusal = (reason, refusal);
            return false;
        }
    }

    private void Report((string Reason, Exception Cause)? problem)
    {
        if (problem is not var (reason, cause))
        {
            Progress.Reason = null;
            Progress.MarkIdle();
        }
        else if (reason != Progress.Reason)
        {
            WorkLeaseLog.HeartbeatFailed(logger, cause, reason);
            Progress.Reason = reason;
            Progress.Fail(cause);
        }
    }
}
