using System.Diagnostics;
using Catga.EntityFrameworkCore.Tables;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>Finds the messages behind a backlog. It remembers where the backlog ends, and continues there.</summary>
internal sealed class LookAheadReader
{
    // A transaction can commit after others that have taken later positions. The next whole pass finds older ones.
    private const int Overlap = 2_000;

    private static readonly TimeSpan WholePassInterval = TimeSpan.FromMinutes(1);

    private volatile Backlog? _backlog;

    internal async Task<IReadOnlyList<OutboxRow>> ReadAsync(
        DbContext context, SaturatedKeys saturated, DateTime now, int max, CancellationToken cancellationToken)
    {
        Backlog? known = _backlog is { } last && Stopwatch.GetElapsedTime(last.ReadAt) < WholePassInterval
            && last.Saturated.Keys.IsSubsetOf(saturated.Keys) && last.Saturated.Lanes.IsSubsetOf(saturated.Lanes)
                ? last
                : null;
        long newest = await context.Set<OutboxRow>().Where(row => row.State == OutboxState.Ready)
            .OrderByDescending(row => row.Position).Select(row => row.Position)
            .FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false);
        IReadOnlyList<OutboxRow> rows = await DueMessageQueries
            .FindOthersAsync(context, saturated, known?.End ?? long.MinValue, now, max, cancellationToken)
            .ConfigureAwait(false);

        if (known is not null && await HavePredecessorsAsync(context, rows, known.End, cancellationToken)
            .ConfigureAwait(false))
        {
            _backlog = null;
            return await ReadAsync(context, saturated, now, max, cancellationToken).ConfigureAwait(false);
        }

        long end = rows.Select(row => row.Position).Append(newest).Min() - Overlap;
        _backlog = new(saturated, end, known?.ReadAt ?? Stopwatch.GetTimestamp());
        return rows;
    }

    // A message must not overtake one with its key that this pass has skipped.
    private static async Task<bool> HavePredecessorsAsync(
        DbContext context, IReadOnlyList<OutboxRow> rows, long end, CancellationToken cancellationToken)
    {
        foreach (string?[] keys in rows.Select(row => row.Key).Where(key => key is not null)
            .Distinct(StringComparer.Ordinal).Chunk(OutboxRow.MaxParameters))
        {
            if (await context.Set<OutboxRow>()
                .CountAsync(
                    row => keys.Contains(row.Key) && row.State == OutboxState.Ready && row.Position <= end,
                    cancellationToken).ConfigureAwait(false) > 0)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Up to the position <paramref name="End"/>, all ready messages belong to the backlog.</summary>
    private sealed record Backlog(SaturatedKeys Saturated, long End, long ReadAt);
}
