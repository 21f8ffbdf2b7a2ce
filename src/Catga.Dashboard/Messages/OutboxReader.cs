using Catga.Dashboard.Lists;
using Catga.Outbox;

namespace Catga.Dashboard.Messages;

/// <summary>Reads the state of the outbox, and the messages that could not be delivered.</summary>
internal sealed class OutboxReader(IOutboxList list, IOutboxOperations? operations, TimeProvider clock)
{
    private const int MaxSearched = 5_000;
    private const int MaxReadAtOnce = 500;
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
        double? ofWaiting = now.Pending == retried
            ? null
            : await FindWaitAsync(MessageState.Waiting, cancellationToken).ConfigureAwait(false);
        double? ofRetried =
            retried == 0 ? null : await FindWaitAsync(MessageState.Retried, cancellationToken).ConfigureAwait(false);
        return state with
        {
            OldestSeconds = ((double?[])[ofWaiting, ofRetried]).Max(),
            Retried = retried,
            RetriedExample =
                first is [{ Message: var one }] ? new(one.Name, MessageContentFormatter.Shorten(one.LastError)) : null,
        };
    }

    // The age of the oldest message includes its delay, so this looks for the first ones that are due.
    private async Task<double?> FindWaitAsync(MessageState state, CancellationToken cancellationToken)
    {
        for ((long after, int searched) = (0, 0); searched < MaxSearched;)
        {
            IReadOnlyList<ListedMessage> page = await list
                .ReadAsync(state, after, int.Clamp(searched * 4, 1, MaxReadAtOnce), cancellationToken)
                .ConfigureAwait(false);
            if (page.Count == 0)
                break;

            DateTimeOffset now = clock.GetUtcNow();
            if (page.Where(each => !(each.Message.DueAt > now))
                .Max(each => now - each.Message.DueAt ?? (TimeSpan?)(now - each.Message.CreatedAt)) is { } longest)
            {
                return double.Max(0, longest.TotalSeconds);
            }

            (after, searched) = (page[^1].Position, searched + page.Count);
        }

        return null;
    }
}

/// <summary>The state of the outbox, if the store reports it, and its oldest dead letters.</summary>
internal sealed record OutboxFigures(OutboxState? State, IReadOnlyList<DeadLetter> DeadLetters);
