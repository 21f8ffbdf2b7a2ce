using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>Finds the messages that can be published.</summary>
/// <remarks>
/// Each statement compares the state of the messages first, and an index begins with it. The database therefore reads
/// only the rows that it needs, even if a million messages wait.
/// </remarks>
internal static class DueRows
{
    /// <summary>
    /// Finds the next messages, in their order. Messages behind a failed one with the same key are moved to
    /// <see cref="HeldMessages"/>.
    /// </summary>
    internal static async Task<IReadOnlyList<OutboxRow>> FindAsync(
        DbContext context, DateTime now, int max, CancellationToken cancellationToken)
    {
        List<string> held = [];
        while (true)
        {
            IQueryable<OutboxRow> others = held.Count == 0
                ? context.Set<OutboxRow>()
                : context.Set<OutboxRow>().Where(row => row.Key == null || !held.Contains(row.Key));
            OutboxRow[] next = await ReadAsync(others, now, max, cancellationToken).ConfigureAwait(false);
            Dictionary<string, long> failed =
                await HeldMessages.FindFailedAsync(context, next, cancellationToken).ConfigureAwait(false);
            OutboxRow[] free = [.. next.Where(row => !MustWait(row, failed))];
            foreach (IGrouping<string, OutboxRow> behind in next.Except(free).GroupBy(row => row.Key!))
            {
                await HeldMessages.AddAsync(context, behind.Key, [.. behind], cancellationToken).ConfigureAwait(false);
                held.Add(behind.Key);
            }

            // If all of them must wait, others can be behind them.
            if (free.Length > 0 || next.Length == 0 || held.Count > OutboxRow.MaxParameters)
                return free;
        }
    }

    /// <summary>Reads the first of the given messages that are due, in their order.</summary>
    private static async Task<OutboxRow[]> ReadAsync(
        IQueryable<OutboxRow> messages, DateTime now, int max, CancellationToken cancellationToken)
    {
        OutboxRow[] found = await messages.AsNoTracking()
            .Where(row => row.State == OutboxState.Ready)
            .OrderBy(row => row.Position)
            .Take(max)
            .Concat(messages
                .Where(row => row.State == OutboxState.Waiting && row.DueAt <= now)
                .OrderBy(row => row.DueAt).ThenBy(row => row.Position)
                .Take(max))
            .ToArrayAsync(cancellationToken).ConfigureAwait(false);
        return [.. found.OrderBy(row => row.Position).Take(max)];
    }

    private static bool MustWait(OutboxRow row, Dictionary<string, long> failed) =>
        row.Key is not null && failed.TryGetValue(row.Key, out long first) && first < row.Position;
}
