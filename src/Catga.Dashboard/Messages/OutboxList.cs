using System.Runtime.CompilerServices;
using Catga.Dashboard.Lists;
using Catga.Outbox;

namespace Catga.Dashboard.Messages;

/// <summary>Searches, opens and changes the messages of the outbox.</summary>
/// <remarks>
/// Stores keep the content as bytes and cannot search it. So this class reads the messages in batches, for one second
/// in each request, and the page asks for the rest.
/// </remarks>
internal sealed class OutboxList(IOutboxList store, OutboxActionExecutor executor, TimeProvider clock)
    : IRunOrMessageList
{
    private const int BatchSize = 2_000;

    private static readonly TimeSpan SearchTimeLimit = TimeSpan.FromSeconds(1);

    public IReadOnlyList<OperatorAction> FindActs(ItemState state) => state switch
    {
        ItemState.Failed => [OperatorAction.Retry, OperatorAction.Discard],
        ItemState.Retried => [OperatorAction.Retry, OperatorAction.Stop],
        ItemState.Waiting => [OperatorAction.Stop],
        _ => [],
    };

    public async ValueTask<CatgaResult<SearchResultPage>> FindAsync(
        ListSearch search, CancellationToken cancellationToken)
    {
        if (MessageItems.Check(search) is { } mistake)
            return mistake;

        List<ListItem> items = [];
        long began = clock.GetTimestamp();
        long last = search.From;
        int searched = 0;
        int batchSize = search is { Text: null, Tenant: null } ? IRunOrMessageList.PartSize + 1 : BatchSize;
        await foreach (ListedMessage each in ReadAsync(search, batchSize, cancellationToken).ConfigureAwait(false))
        {
            if (MessageItems.Matches(each.Message, each.Message.LastError, search))
            {
                if (items.Count == IRunOrMessageList.PartSize)
                    return new SearchResultPage(items, last);
                items.Add(Describe(each));
            }

            last = each.Position;
            if (++searched % BatchSize == 0 && clock.GetElapsedTime(began) > SearchTimeLimit)
                return new SearchResultPage(items, last) { Searched = searched };
        }

        return new SearchResultPage(items, Next: null)
        {
            Limit = store is DeadLetterList && last == DeadLetterList.MaxCount
                ? $"This outbox shows only its first {DeadLetterList.MaxCount} dead letters."
                : null,
        };
    }

    public async ValueTask<CatgaResult<ListItemDetails>> OpenAsync(Guid id, CancellationToken cancellationToken) =>
        await store.FindAsync(id, cancellationToken).ConfigureAwait(false) is { Message: var message } found
            ? MessageItems.Open(
                Describe(found),
                message,
                message.LastError,
                FailureDetails.Read(message.StoredError),
                new("Stored", At: message.CreatedAt),
                new("Next attempt", At: found.State == MessageState.Failed ? null : message.DueAt))
            : CatgaError.NotFound($"message {id}");

    public async ValueTask<CatgaResult<int>> ChangeAsync(
        OperatorAction action, ListSearch search, Action<int> report, CancellationToken cancellationToken)
    {
        if (MessageItems.Check(search) is { } mistake)
            return mistake;

        // The action must not affect messages that are stored later, or that fail a second time. So the search ends
        // before the first change.
        List<Guid> found = [];
        DateTimeOffset pressedAt = clock.GetUtcNow();
        await foreach (ListedMessage each in ReadAsync(search, BatchSize, cancellationToken).ConfigureAwait(false))
        {
            if ((search is { State: not ItemState.Waiting } or { Id: not null } || each.Message.CreatedAt <= pressedAt)
                && MessageItems.Matches(each.Message, each.Message.LastError, search))
            {
                found.Add(each.Message.Id);
            }
        }

        bool isDead = search.State == ItemState.Failed;
        int changed = 0;
        foreach (Guid id in found)
        {
            CatgaResult<Unit> result =
                await executor.ChangeAsync(action, id, isDead, cancellationToken).ConfigureAwait(false);
            if (result.IsSuccess)
                report(++changed);
            else if (result.Error.Code != CatgaErrorCodes.NotFound) // Someone else may have been faster.
                return CatgaError.Unavailable($"{changed} of {found.Count} were changed. {result.Error.Message}");
        }

        return changed;
    }

    private async IAsyncEnumerable<ListedMessage> ReadAsync(
        ListSearch search, int batchSize, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        MessageState state = search.State switch
        {
            ItemState.Failed => MessageState.Failed,
            ItemState.Retried => MessageState.Retried,
            _ => MessageState.Waiting,
        };
        if (search.Id is { } id)
        {
            if (await store.FindAsync(id, cancellationToken).ConfigureAwait(false) is { } one && one.State == state)
                yield return one;
            yield break;
        }

        long after = search.From;
        while (await store.ReadAsync(state, after, batchSize, cancellationToken).ConfigureAwait(false)
            is [.., var last] batch)
        {
            foreach (ListedMessage message in batch)
                yield return message;
            after = last.Position;
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private ListItem Describe(ListedMessage listed)
    {
        OutboxMessage message = listed.Message;
        ItemState state = listed.State switch
        {
            MessageState.Failed => ItemState.Failed,
            MessageState.Retried => ItemState.Retried,
            _ => ItemState.Waiting,
        };
        return new()
        {
            Id = message.Id,
            Name = message.Name,
            Headers = message.Headers,
            State = state,
            Place = message.Key is null ? null : $"key {MessageContentFormatter.Shorten(message.Key)}",
            Time = (state, message.DueAt) switch
            {
                (ItemState.Retried, { } due) => new("next attempt", At: due),
                (ItemState.Waiting, { } due) => new("due", At: due),
                _ => new("stored", At: message.CreatedAt),
            },
            Attempts = message.Attempts,
            Content = MessageContentFormatter.ForList(message.Payload),
            Error = MessageContentFormatter.Shorten(message.LastError),
            Handlers = FailureDetails.Read(message.StoredError)?.Handlers,
            Acts = FindActs(state),
        };
    }
}
