using System.Collections.Concurrent;
using System.Globalization;
using Catga.Background;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Leases;

/// <summary>Shows that this process runs, and ends the transactions of processes that have become silent.</summary>
/// <remarks>
/// The database cannot tell a frozen process from a handler that waits for another service, so each process changes a
/// row of the fences again and again. The row has the name <c>process/{id}/{lease in milliseconds}</c>, and the last
/// token with which the process has published messages. A process that has run the jobs has a second row for that
/// token, whose name ends with <c>/jobs</c>. The watch keeps a connection for itself, because handlers that wait for a
/// frozen process can take all others.
/// </remarks>
internal sealed class ProcessWatch(
    ApplicationDatabase database,
    ProcessMark mark,
    IOptions<EntityFrameworkOptions> options,
    TimeProvider clock,
    ILogger<ProcessWatch> logger,
    WorkLease? relay = null) : IHostedLifecycleService, IDisposable
{
    private const string Prefix = "process/";
    private const int RoundsPerLease = 5;

    private readonly CancellationTokenSource _stopped = new();
    private readonly ConcurrentDictionary<long, bool> _ended = [];
    private readonly ChangeSignal _told = new();
    private Task _running = Task.CompletedTask;
    private DateTime _shownUntil;
    private int _failures;

    /// <summary>The leases that this process can take, by the name of their work.</summary>
    /// <remarks>
    /// It wants that of the jobs only when it leads, and on MariaDB that of the relay only when it has messages. The
    /// watch tells them what it reads, or their wait would begin only then.
    /// </remarks>
    internal ConcurrentDictionary<string, WorkLease> Leases { get; } =
        relay is null ? [] : new() { [relay.Resource] = relay };

    private TimeSpan Lease => options.Value.RelayLease;

    private string OwnName => $"{Prefix}{mark.Id}/{(long)Lease.TotalMilliseconds}";

    /// <summary>Takes note that a process has ended, so that nobody waits until it has been silent for long.</summary>
    internal void NoteEnded(long process)
    {
        if (!_running.IsCompleted && _ended.TryAdd(process, value: true))
            _told.Fire();
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (options.Value.EndsFrozenTransactions)
        {
            CancellationToken stopped = _stopped.Token;
            _running = Task.Run(() => RunAsync(stopped), CancellationToken.None);
        }

        return Task.CompletedTask;
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // Late, because handlers can still run while other services stop.
    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        await _stopped.CancelAsync().ConfigureAwait(false);
        await _running.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // A host whose start has failed is disposed without a stop.
    public void Dispose() => _stopped.Cancel();

    // The pause does not grow after failures, because the others would take this process for frozen.
    private async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await database.RunAsync(WatchAsync, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
            {
                if (++_failures == RoundsPerLease)
                    WorkLeaseLog.WatchFailed(logger, failure);
            }

            await Task.Delay(Lease / RoundsPerLease, clock, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Watches until the connection fails. It returns only if the database cannot mark transactions.</summary>
    private async Task<bool> WatchAsync(DbContext context, CancellationToken cancellationToken)
    {
        if (mark.CreateStatement(context) is not { Length: > 0 } marking)
            return false;

        // If a server refuses the mark, no handler must fail because of it.
        await TableCheck.ConnectAsync(context, cancellationToken).ConfigureAwait(false);
        await context.AskSessionAsync(marking, cancellationToken).ConfigureAwait(false);
        Dictionary<Sign, TimeSpan> silences = [];
        for (TimeSpan waited = TimeSpan.Zero; ;)
        {
            Task told = _told.Next;
            using (TimeLimit limit = new(Lease, clock, cancellationToken))
            {
                await ShowAsync(context, limit.Token).ConfigureAwait(false);
                IReadOnlyList<Sign> signs = await ReadAsync(context, limit.Token).ConfigureAwait(false);

                // Only the pauses count. While the database does not answer, no process can show that it runs.
                silences = signs.ToDictionary(
                    sign => sign, sign => silences.TryGetValue(sign, out TimeSpan time) ? time + waited : default);
                foreach (IGrouping<Owner, Sign> rows in signs.GroupBy(sign => sign.Owner!))
                    await JudgeAsync(context, rows, rows.Min(row => silences[row]), limit.Token).ConfigureAwait(false);
            }

            _failures = 0;
            await told.WaitAsync(Lease / RoundsPerLease, clock, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            waited = told.IsCompleted ? TimeSpan.Zero : Lease / RoundsPerLease;
        }
    }

    private async Task ShowAsync(DbContext context, CancellationToken cancellationToken)
    {
        // The value must change each time, also if the clock stands still, and in a column without fractions.
        DateTime until = clock.GetUtcNow().UtcDateTime + Lease;
        _shownUntil = until > _shownUntil.AddSeconds(1) ? until : _shownUntil.AddSeconds(1);
        await WriteAsync(context, OwnName, relay?.LastToken ?? 0, cancellationToken).ConfigureAwait(false);
        mark.UseFor(Lease);
        if (Leases.GetValueOrDefault(FenceRow.Jobs)?.LastToken is { } jobs)
            await WriteAsync(context, $"{OwnName}/{FenceRow.Jobs}", jobs, cancellationToken).ConfigureAwait(false);
    }

    private async Task WriteAsync(DbContext context, string row, long token, CancellationToken cancellationToken)
    {
        TableStatements fences = new(context, typeof(FenceRow));
        (string, object?) name = (nameof(FenceRow.Resource), row);
        (string, object?)[] values = [(nameof(FenceRow.Token), token), (nameof(FenceRow.HeldUntil), _shownUntil)];
        if (await fences.Update(values, name).RunAsync(cancellationToken).ConfigureAwait(false) == 0)
            await fences.Insert([name, .. values]).RunAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task<IReadOnlyList<Sign>> ReadAsync(DbContext context, CancellationToken cancellationToken)
    {
        IReadOnlyList<Sign> rows = await context.Set<FenceRow>()
            .Where(row => row.Resource.StartsWith(Prefix)
                || row.Resource == FenceRow.Outbox || row.Resource == FenceRow.Jobs)
            .Where(row => row.HeldUntil != null)
            .Select(row => new { row.Resource, row.Token, row.HeldUntil })
            .CreateDbCommand()
            .ReadAsync(static row => new Sign(row.GetString(0), row.GetInt64(1), row.GetDateTime(2)), cancellationToken)
            .ConfigureAwait(false);
        foreach (Sign row in rows)
            Leases.GetValueOrDefault(row.Name)?.NoteRow(row.Token, row.Time);
        return [.. rows.Where(row => row.Owner is { } owner && owner.Id != mark.Id)];
    }

    private async Task JudgeAsync(
        DbContext context, IGrouping<Owner, Sign> rows, TimeSpan silence, CancellationToken cancellationToken)
    {
        bool hasEnded = _ended.TryRemove(rows.Key.Id, out _);
        if (!hasEnded && silence.TotalMilliseconds < rows.Key.Milliseconds)
            return;

        int sessions =
            await ProcessMark.EndSessionsAsync(context, rows.Key.Id, cancellationToken).ConfigureAwait(false);
        if (sessions > 0)
            WorkLeaseLog.SessionsEnded(logger, sessions, silence);

        TableStatements fences = new(context, typeof(FenceRow));
        foreach (Sign sign in rows)
        {
            // The leases of a process that is only silent end by themselves.
            if (hasEnded)
            {
                (string, object?)[] held =
                    [(nameof(FenceRow.Resource), sign.Work), (nameof(FenceRow.Token), sign.Token)];
                await fences.Update([(nameof(FenceRow.HeldUntil), null)], held).RunAsync(cancellationToken)
                    .ConfigureAwait(false);
                Leases.GetValueOrDefault(sign.Work)?.NoteFreed();
            }

            await fences.Delete((nameof(FenceRow.Resource), sign.Name)).RunAsync(cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <summary>A row as it was read.</summary>
    private sealed record Sign(string Name, long Token, DateTime Time)
    {
        /// <summary>The process that writes the row; null if it is not the row of a process.</summary>
        internal Owner? Owner => Name.Split('/') is [_, var id, var lease, ..]
            && long.TryParse(id, CultureInfo.InvariantCulture, out long process)
            && long.TryParse(lease, CultureInfo.InvariantCulture, out long milliseconds)
                ? new(process, milliseconds)
                : null;

        /// <summary>The lease to which the token belongs.</summary>
        internal string Work => Name.Split('/') is [_, _, _, var work] ? work : FenceRow.Outbox;
    }

    /// <summary>A process, and the length of its lease.</summary>
    private sealed record Owner(long Id, long Milliseconds);
}
