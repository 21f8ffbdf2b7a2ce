using Catga.EntityFrameworkCore.Tables;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>
/// Lists the messages of the outbox in the application's database. The store keeps the order of a key when it removes a
/// message. <paramref name="wake"/> tells the relay that a message can be published.
/// </summary>
internal sealed class DatabaseOutboxBrowser(
    ApplicationDatabase database, DatabaseOutbox store, Action wake, TimeProvider clock) : IOutboxList
{
    private const int MaxBytes = 16 * 1024 * 1024;

    public async ValueTask<IReadOnlyList<ListedMessage>> ReadAsync(
        MessageState state, long after, int max, CancellationToken cancellationToken) =>
        await database.RunAsync(
            async (context, token) =>
            {
                IAsyncEnumerable<OutboxRow> rows = Select(context, state).AsNoTracking()
                    .Where(row => row.Position > after)
                    .OrderBy(row => row.Position)
                    .Take(max)
                    .AsAsyncEnumerable();
                List<ListedMessage> messages = [];
                long bytes = 0;
                await foreach (OutboxRow row in rows.WithCancellation(token).ConfigureAwait(false))
                {
                    messages.Add(Describe(row));
                    bytes += row.Payload.Length;
                    if (bytes > MaxBytes)
                        break;
                }

                return messages;
            },
            cancellationToken).ConfigureAwait(false);

    public async ValueTask<ListedMessage?> FindAsync(Guid messageId, CancellationToken cancellationToken) =>
        await database.RunAsync(
            (context, token) => context.Set<OutboxRow>().AsNoTracking()
                .FirstOrDefaultAsync(row => row.MessageId == messageId, token),
            cancellationToken).ConfigureAwait(false) is { } found
            ? Describe(found)
            : null;

    public async ValueTask<int> CountRetriedAsync(CancellationToken cancellationToken) =>
        await database.RunAsync(
            (context, token) => context.FindLowestAsync(
                static each => Select(each, MessageState.Retried).GroupBy(row => row.State).Select(all => all.Count()),
                token),
            cancellationToken).ConfigureAwait(false) ?? 0;

    public async ValueTask<CatgaResult<Unit>> RetryNowAsync(Guid messageId, CancellationToken cancellationToken)
    {
        DateTime now = clock.GetUtcNow().UtcDateTime;
        int changed = await database.RunAsync(
            (context, token) => Select(context, MessageState.Retried)
                .Where(row => row.MessageId == messageId)
                .UpdateAsync(context, row => row.SetProperty(to => to.DueAt, now), token),
            cancellationToken).ConfigureAwait(false);
        wake();
        return changed == 0 ? ListedMessage.NotRetried(messageId) : Unit.Value;
    }

    public async ValueTask<CatgaResult<Unit>> StopAsync(Guid messageId, CancellationToken cancellationToken)
    {
        ListedMessage? found = await FindAsync(messageId, cancellationToken).ConfigureAwait(false);
        if (found is null or { State: MessageState.Failed })
            return ListedMessage.NotWaiting(messageId);
        await store.RemoveAsync(messageId, cancellationToken).ConfigureAwait(false);
        wake();
        return Unit.Value;
    }

    // A message that is held behind another one counts as waiting, so that the index of the state finds all others.
    private static IQueryable<OutboxRow> Select(DbContext context, MessageState state) => state switch
    {
        MessageState.Failed => context.Set<OutboxRow>().Where(row => row.State == OutboxState.Dead),
        MessageState.Retried =>
            context.Set<OutboxRow>().Where(row => row.State == OutboxState.Waiting && row.Attempts > 0),
        _ => context.Set<OutboxRow>()
            .Where(row => row.State != OutboxState.Dead && (row.State != OutboxState.Waiting || row.Attempts <= 0)),
    };

    private static ListedMessage Describe(OutboxRow row) => new(
        row.ToMessage(),
        row switch
        {
            { State: OutboxState.Dead } => MessageState.Failed,
            { State: OutboxState.Waiting, Attempts: > 0 } => MessageState.Retried,
            _ => MessageState.Waiting,
        },
        row.Position);
}
