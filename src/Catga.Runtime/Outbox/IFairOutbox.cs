namespace Catga.Outbox;

/// <summary>A store in which the relay can reach the messages behind a backlog.</summary>
internal interface IFairOutbox
{
    /// <summary>
    /// Like <see cref="IOutboxStore.ClaimAsync"/>, but skips the messages of saturated keys and lanes, and later
    /// messages with the same keys. It may have to scan the whole backlog.
    /// </summary>
    ValueTask<CatgaResult<IReadOnlyList<OutboxMessage>>> ClaimOthersAsync(
        FencingToken token, SaturatedKeys saturated, int max, CancellationToken cancellationToken);
}
