using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Leases;

/// <summary>Decides which process does some work when there is no cluster that elects a leader.</summary>
/// <remarks>
/// The holder keeps updating its row. Another process takes over when the row has not changed for the length of the
/// lease, measured by its own clock, so the clocks of the processes can differ. Each holder gets a newer fencing token.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "The caller that has taken the lease gives it back.")]
internal sealed class WorkLease(
    ApplicationDatabase database,
    ProcessHeartbeat heartbeat,
    IOptions<EntityFrameworkOptions> options,
    TimeProvider clock,
    ILogger<WorkLease> logger)
{
    private readonly ChangeSignal _leaseFreed = new();
    private long? _heldToken;
    private volatile LeaseObservation? _lastObservation;
    private volatile HeldLease? _permit;
    private TimeSpan _knownUntil = TimeSpan.MinValue;
    private TimeSpan _waitsUntil = TimeSpan.MinValue;

    /// <summary>The name of the work in the table of fencing tokens.</summary>
    internal string Resource { get; init; } = FenceName.Outbox;

    /// <summary>Whether the work stops when renewal fails, rather than when another process takes over.</summary>
    internal bool StopsIfRenewalFails { get; init; } = true;

    /// <summary>The token with which this process has last taken the lease; null if it never has.</summary>
    internal long? LastToken => _heldToken;

    /// <summary>The lease that the heartbeat has to renew; null if this process does not have it.</summary>
    internal HeldLease? HeldLease => _permit is { IsOver: false } held ? held : null;

    internal TimeSpan Length => options.Value.RelayLease;

    internal TimeSpan RenewalInterval => Length / ProcessHeartbeat.BeatsPerLease;

    // No process compares this time with its clock, but it must change with each renewal.
    private DateTime End => clock.GetUtcNow().UtcDateTime + Length;

    private TimeSpan Now => clock.GetElapsedTime(0);

    /// <summary>Makes the heartbeat read the row, so that its expiry is timed before this process needs it.</summary>
    internal WorkLease Register() => heartbeat.Leases[Resource] = this;

    /// <summary>Acquires the lease and keeps it renewed. If another process holds it, waits and returns null.</summary>
    internal async ValueTask<HeldLease?> TakeOrWaitAsync(TimeSpan pause, CancellationToken cancellationToken)
    {
        Task freed = _leaseFreed.Next;

        // A process that keeps waiting needs no query while its heartbeat reads the row just as often.
        bool isKnown = pause >= RenewalInterval && Now < _waitsUntil && Now < _knownUntil;
        if (!isKnown && await TryTakeAsync(cancellationToken).ConfigureAwait(false) is { } token)
        {
            HeldLease held = _permit = new(this, token, clock, logger);
            heartbeat.StartRenewing();
            return held;
        }

        await freed.WaitAsync(pause, clock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        _waitsUntil = Now + RenewalInterval;
        return null;
    }

    /// <summary>Records the state of the row that the heartbeat has read.</summary>
    internal void RecordRow(long token, DateTime? heldUntil)
    {
        if (IsTaken(new(token, heldUntil)))
            _knownUntil = Now + (RenewalInterval * 1.5);
        else
            RecordFreed();
    }

    /// <summary>Ends the wait, because no other process holds the lease any more.</summary>
    internal void RecordFreed()
    {
        _knownUntil = TimeSpan.MinValue;
        _leaseFreed.Fire();
    }

    /// <summary>Takes the lease if no other process has it.</summary>
    /// <returns>The next fencing token; null when another process has the lease.</returns>
    internal async Task<FencingToken?> TryTakeAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<Lease> found = await database.RunAsync(
            (context, token) => context.ReadQuietlyAsync(
                each => Rows(each).Select(fence => new { fence.Token, fence.HeldUntil }),
                static row => new Lease(row.GetInt64(0), row.IsDBNull(1) ? null : row.GetDateTime(1)),
                token),
            cancellationToken).ConfigureAwait(false);
        if (found is not [{ } lease])
            return await AddAsync(cancellationToken).ConfigureAwait(false);
        if (IsTaken(lease))
            return null;

        long next = lease.Token + 1;
        DateTime end = End;
        int taken = await database.RunAsync(
            (context, token) => Rows(context)
                .Where(fence => fence.Token == lease.Token && fence.HeldUntil == lease.HeldUntil)
                .ExecuteUpdateAsync(
                    fence => fence.SetProperty(row => row.Token, next).SetProperty(row => row.HeldUntil, end), token),
            cancellationToken).ConfigureAwait(false);
        return taken == 1 ? new FencingToken((_heldToken = next).Value) : null;
    }

    /// <summary>Creates the statement that renews the lease. It has no effect after the release.</summary>
    internal DbCommand CreateRenewal(DbContext context, FencingToken held)
    {
        TableStatements fences = new(context, typeof(FenceRow));
        DbCommand renewal = fences.Update(
            [(nameof(FenceRow.HeldUntil), End)],
            (nameof(FenceRow.Resource), Resource),
            (nameof(FenceRow.Token), held.Value));
        renewal.CommandText += $" AND {fences.NameOf(nameof(FenceRow.HeldUntil))} IS NOT NULL";
        return renewal;
    }

    /// <summary>Lets another process take over immediately.</summary>
    internal Task ReleaseAsync(FencingToken held, CancellationToken cancellationToken) =>
        database.RunAsync(
            (context, token) => Rows(context)
                .Where(fence => fence.Token == held.Value)
                .ExecuteUpdateAsync(fence => fence.SetProperty(row => row.HeldUntil, (DateTime?)null), token),
            cancellationToken);

    private async Task<FencingToken?> AddAsync(CancellationToken cancellationToken)
    {
        FenceRow first = new() { Resource = Resource, Token = 1, HeldUntil = End };
        bool isAdded = await database
            .RunAsync((context, token) => context.TryInsertQuietlyAsync(first, token), cancellationToken)
            .ConfigureAwait(false);
        return isAdded ? new FencingToken((_heldToken = first.Token).Value) : null;
    }

    private bool IsTaken(Lease lease) =>
        lease.HeldUntil is not null && lease.Token != _heldToken && clock.GetElapsedTime(Observe(lease).Since) < Length;

    // A race between two threads can only make the wait longer.
    private LeaseObservation Observe(Lease lease) =>
        _lastObservation is { } seen && seen.Lease == lease
            ? seen
            : _lastObservation = new LeaseObservation(lease, clock.GetTimestamp());

    private IQueryable<FenceRow> Rows(DbContext context) =>
        context.Set<FenceRow>().Where(fence => fence.Resource == Resource);

    private sealed record Lease(long Token, DateTime? HeldUntil);

    private sealed record LeaseObservation(Lease Lease, long Since);
}
