namespace Catga.Outbox;

/// <summary>A store in which the relay can reach the messages behind a backlog.</summary>
internal interface IFairOutbox
{
    /// <summary>
    /// Does the same as <see cref="IOutboxStore.ClaimAsync"/>, without the messages of a crowd, and without those that
    /// stand behind one of them with the same key. It may have to pass over the whole backlog.
    /// </summary>
    ValueTask<CatgaResult<IReadOnlyList<OutboxMessage>>> ClaimOthersAsync(
        FencingToken token, Crowd crowd, int max, CancellationToken cancellationToken);
}
