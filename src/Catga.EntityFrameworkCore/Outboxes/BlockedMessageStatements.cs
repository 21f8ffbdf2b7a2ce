using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>The messages that wait behind a failed one with the same key.</summary>
/// <remarks>
/// They have the state <see cref="BlockedMessageStateCalculator.StateBehind"/> until the failed message is published or
/// becomes a dead letter. Then a limited number of them is released, and the one after these takes the role of the
/// failed message: the others wait until it is published. No statement therefore changes all of them.
/// </remarks>
internal static class BlockedMessageStatements
{
    /// <summary>The number of attempts of a message that takes the role of a failed one.</summary>
    internal const int Successor = -1;

    /// <summary>How many messages are released at once.</summary>
    private const int ReleaseBatchSize = OutboxRow.MaxParameters;

    /// <summary>How many positions beyond the messages just read are also checked for messages to hold.</summary>
    private const int LookAheadCount = 20_000;

    /// <summary>Whether held messages can exist, because a failed message is waiting for a retry.</summary>
    internal static Task<bool> ExistAsync(DbContext context, CancellationToken cancellationToken) =>
        context.Set<OutboxRow>()
            .AnyAsync(row => row.State == OutboxState.Waiting && row.Attempts != 0, cancellationToken);

    /// <summary>Finds the first failed message of each key that the given messages have.</summary>
    internal static async Task<Dictionary<string, long>> FindFailedAsync(
        DbContext context, OutboxRow[] messages, CancellationToken cancellationToken)
    {
        Dictionary<string, long> failed = new(StringComparer.Ordinal);
        IEnumerable<string> all = messages.Select(row => row.Key).OfType<string>().Distinct();
        foreach (string[] keys in all.Chunk(OutboxRow.MaxParameters))
        {
            var found = await context.Set<OutboxRow>()
                .Where(row => row.State == OutboxState.Waiting && row.Attempts != 0 && keys.Contains(row.Key))
                .OrderBy(row => row.Position)
                .Select(row => new { row.Key, row.Position })
                .ToArrayAsync(cancellationToken).ConfigureAwait(false);
            foreach (var row in found)
                failed.TryAdd(row.Key!, row.Position);
        }

        return failed;
    }

    /// <summary>Holds messages back, together with some later ones that have the same key.</summary>
    internal static async Task AddAsync(
        DbContext context, string key, OutboxRow[] messages, CancellationToken cancellationToken)
    {
        OutboxState held = BlockedMessageStateCalculator.StateBehind(key);
        foreach (OutboxRow[] part in messages.Chunk(OutboxRow.MaxParameters))
        {
            long[] positions = [.. part.Select(row => row.Position)];
            await context.Set<OutboxRow>()
                .Where(row => positions.Contains(row.Position))
                .UpdateAsync(
                    context,
                    row => row
                        .SetProperty(to => to.State, held)
                        .SetProperty(to => to.Attempts, to => to.Attempts == Successor ? 0 : to.Attempts),
                    cancellationToken).ConfigureAwait(false);
        }

        long first = messages.Max(row => row.Position);
        long last = first + LookAheadCount;
        await context.Set<OutboxRow>()
            .Where(row => row.State == OutboxState.Ready && row.Position > first && row.Position <= last)
            .WhereExactly(context, nameof(OutboxRow.Key), key)
            .UpdateAsync(context, row => row.SetProperty(to => to.State, held), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Releases the next messages of a key, because the failed one is published or a dead letter.</summary>
    internal static async Task ReleaseAsync(
        DbContext context, string key, DateTime now, CancellationToken cancellationToken)
    {
        OutboxState held = BlockedMessageStateCalculator.StateBehind(key);
        long[] next = await context.Set<OutboxRow>()
            .Where(row => row.State == held)
            .WhereExactly(context, nameof(OutboxRow.Key), key)
            .OrderBy(row => row.Position)
            .Select(row => row.Position)
            .Take(ReleaseBatchSize + 1)
            .ToArrayAsync(cancellationToken).ConfigureAwait(false);
        if (next.Length > ReleaseBatchSize)
        {
            long successor = next[^1];
            await context.Set<OutboxRow>()
                .Where(row => row.Position == successor)
                .UpdateAsync(
                    context,
                    row => row
                        .SetProperty(to => to.State, OutboxState.Waiting)
                        .SetProperty(to => to.DueAt, now)
                        .SetProperty(to => to.Attempts, Successor),
                    cancellationToken).ConfigureAwait(false);
        }

        long[] released = [.. next.Take(ReleaseBatchSize)];
        if (released.Length > 0)
        {
            await context.Set<OutboxRow>()
                .Where(row => released.Contains(row.Position))
                .UpdateAsync(context, row => row.SetProperty(to => to.State, OutboxState.Ready), cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Releases held messages whose failed message no longer exists, because it was deleted manually or published by an
    /// older version of this package.
    /// </summary>
    internal static async Task ReleaseForgottenAsync(
        DbContext context, DateTime now, CancellationToken cancellationToken)
    {
        DbSet<OutboxRow> messages = context.Set<OutboxRow>();
        OutboxState[] all = await messages
            .Where(row => row.State != OutboxState.Ready
                && row.State != OutboxState.Waiting
                && row.State != OutboxState.Dead)
            .Select(row => row.State)
            .Distinct()
            .ToArrayAsync(cancellationToken).ConfigureAwait(false);
        foreach (OutboxState held in all)
        {
            OutboxRow first = await messages.AsNoTracking()
                .Where(row => row.State == held)
                .OrderBy(row => row.Position)
                .FirstAsync(cancellationToken).ConfigureAwait(false);
            if ((await FindFailedAsync(context, [first], cancellationToken).ConfigureAwait(false)).Count == 0)
                await ReleaseAsync(context, first.Key!, now, cancellationToken).ConfigureAwait(false);
        }
    }
}
