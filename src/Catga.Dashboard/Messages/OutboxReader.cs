using Catga.Dashboard.Lists;
using Catga.Outbox;

namespace Catga.Dashboard.Messages;

/// <summary>Reads the state of the outbox, and the messages that could not be delivered.</summary>
internal sealed class OutboxReader(IOutboxList list, IOutboxOperations? operations)
{
    private const int MaxDeadLetters = 50;

    public async ValueTask<CatgaResult<OutboxFigures>> ReadAsync(CancellationToken cancellationToken)
    {
        OutboxState? state =
            operations is null ? null : await ReadStateAsync(operations, cancellationToken).ConfigureAwait(false);
        IReadOnlyList<ListedMessage> dead = state?.Dead == 0
            ? []
            : await list.ReadAsync(MessageState.Failed, after: 0, MaxDeadLetters, cancellationToken)
                .ConfigureAwait(false);
        return new OutboxFigures(
            state,
            [
                .. dead.Select(each => each.Message).Select(letter => new DeadLetter(
                    letter.Id, letter.Name, letter.Attempts, letter.LastError, letter.CreatedAt)),
            ]);
    }

    private async Task<OutboxState> ReadStateAsync(IOutboxOperations outbox, CancellationToken cancellationToken)
    {
        OutboxStatus now = await outbox.GetStatusAsync(cancellationToken).ConfigureAwait(false);
        OutboxState state = new(now.Pending, now.Published, now.Dead, now.OldestAge?.TotalSeconds, now.HasNoSender);
        if (outbox is not IListedOutbox)
            return state;

        int retried = now.Pending == 0 ? 0 : await list.CountRetriedAsync(cancellationToken).ConfigureAwait(false);
        IReadOnlyList<ListedMessage> first = retried == 0
            ? []
            : await list.ReadAsync(MessageState.Retried, after: 0, max: 1, cancellationToken).ConfigureAwait(false);
        return state with
        {
            Retried = retried,
            RetriedExample =
                first is [{ Message: var one }] ? new(one.Name, MessageContentFormatter.Shorten(one.LastError)) : null,
        };
    }
}

/// <summary>The state of the outbox, if the store reports it, and its oldest dead letters.</summary>
internal sealed record OutboxFigures(OutboxState? State, IReadOnlyList<DeadLetter> DeadLetters);
