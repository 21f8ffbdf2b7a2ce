using Catga.EntityFrameworkCore.Tables;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>Finds the messages that can be published.</summary>
/// <remarks>
/// Each statement compares the state of the messages first, and an index begins with it. The database therefore reads
/// only the rows that it needs, even if a million messages wait.
/// </remarks>
internal static class DueMessageQueries
{
    /// <summary>
    /// Finds the next messages, in their order. Messages behind a failed one with the same key are moved to
    /// <see cref="BlockedMessageStatements"/>.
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
            OutboxRow[] next = await ReadAsync(others, others, now, max, cancellationToken).ConfigureAwait(false);
            Dictionary<string, long> failed =
                await BlockedMessageStatements.FindFailedAsync(context, next, cancellationToken).ConfigureAwait(false);
            OutboxRow[] free = [.. next.Where(row => !MustWait(row, failed))];
            foreach (IGrouping<string, OutboxRow> behind in next.Except(free).GroupBy(row => row.Key!))
            {
                await BlockedMessageStatements.AddAsync(context, behind.Key, [.. behind], cancellationToken)
                    .ConfigureAwait(false);
                held.Add(behind.Key);
            }

            // If all these messages must wait, publishable ones may follow them.
            if (free.Length > 0 || next.Length == 0 || held.Count > OutboxRow.MaxParameters)
                return free;
        }
    }

    /// <summary>Finds the next unblocked messages outside the saturated keys and lanes, in order.</summary>
    /// <remarks>
    /// The query scans past the saturated rows that follow the position <paramref name="after"/>. A collation that
    /// treats two keys as equal only excludes more messages.
    /// </remarks>
    internal static async Task<IReadOnlyList<OutboxRow>> FindOthersAsync(
        DbContext context, SaturatedKeys saturated, long after, DateTime now, int max,
        CancellationToken cancellationToken)
    {
        string[] keys = [.. saturated.Keys];
        string[] first = [.. saturated.Lanes.Where(lane => !lane.IsRetry).Select(lane => lane.Name)];
        string[] retried = [.. saturated.Lanes.Where(lane => lane.IsRetry).Select(lane => lane.Name)];

        // The server reads all ready rows for the condition on lanes, even if there are no lanes.
        IQueryable<OutboxRow> blocking = saturated.Lanes.Count == 0
            ? context.Set<OutboxRow>().Where(row => row.State == OutboxState.Waiting && row.Attempts != 0)
            : context.Set<OutboxRow>().Where(row =>
                (row.State == OutboxState.Waiting && row.Attempts != 0)
                || ((row.State == OutboxState.Ready || (row.State == OutboxState.Waiting && row.DueAt <= now))
                    && ((row.Attempts > 0 && retried.Contains(row.Name))
                        || (row.Attempts <= 0 && first.Contains(row.Name)))));
        IQueryable<OutboxRow> others = context.Set<OutboxRow>()
            .Where(row => (row.Attempts > 0 && !retried.Contains(row.Name))
                || (row.Attempts <= 0 && !first.Contains(row.Name)))
            .Where(row => row.Key == null || (!keys.Contains(row.Key) && !blocking.Any(
                earlier => earlier.Key != null && earlier.Key == row.Key && earlier.Position < row.Position)));
        return await ReadAsync(others.Where(row => row.Position > after), others, now, max, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Reads the first of the given messages that are due, in their order.</summary>
    private static async Task<OutboxRow[]> ReadAsync(
        IQueryable<OutboxRow> ready, IQueryable<OutboxRow> waiting, DateTime now, int max,
        CancellationToken cancellationToken)
    {
        IQueryable<OutboxRow> due = ready.AsNoTracking()
            .Where(row => row.State == OutboxState.Ready)
            .OrderBy(row => row.Position)
            .Take(max)
            .Concat(waiting
                .Where(row => row.State == OutboxState.Waiting && row.DueAt <= now)
                .OrderBy(row => row.DueAt).ThenBy(row => row.Position)
                .Take(max));
        return
        [
            .. (await FirstOutboxRows.ReadAsync(due.AsAsyncEnumerable(), cancellationToken).ConfigureAwait(false))
                .Take(max),
        ];
    }

    private static bool MustWait(OutboxRow row, Dictionary<string, long> failed) =>
        row.Key is not null && failed.TryGetValue(row.Key, out long first) && first < row.Position;
}
