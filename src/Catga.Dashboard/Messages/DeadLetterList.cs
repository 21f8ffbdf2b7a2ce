using Catga.Outbox;

namespace Catga.Dashboard.Messages;

/// <summary>Lists the dead letters of an outbox that the application has written itself.</summary>
internal sealed class DeadLetterList(IOutboxDeadLetters deadLetters) : IOutboxList
{
    public const int MaxCount = 1_000;

    /// <summary>Returns the best list that the outbox has; null if there is no outbox.</summary>
    public static IOutboxList? Choose(IServiceProvider services) => TenantOutboxOperations.Unrestricted(
        services.GetService<IOutboxOperations>() ?? services.GetService<IOutboxDeadLetters>()) switch
        {
            null => null,
            IListedOutbox listed => listed.List,
            var other => new DeadLetterList(other),
        };

    public async ValueTask<IReadOnlyList<ListedMessage>> ReadAsync(
        MessageState state, long after, int max, CancellationToken cancellationToken)
    {
        if (state != MessageState.Failed)
            throw Unsupported();
        IReadOnlyList<OutboxMessage> dead = await deadLetters
            .GetDeadAsync((int)long.Min(long.Min(after, MaxCount) + max, MaxCount), cancellationToken)
            .ConfigureAwait(false);
        return
        [
            .. dead.Select((letter, index) => new ListedMessage(letter, MessageState.Failed, index + 1))
                .Where(letter => letter.Position > after),
        ];
    }

    public async ValueTask<ListedMessage?> FindAsync(Guid messageId, CancellationToken cancellationToken) =>
        (await ReadAsync(MessageState.Failed, after: 0, MaxCount, cancellationToken).ConfigureAwait(false))
        .FirstOrDefault(letter => letter.Message.Id == messageId);

    public ValueTask<int> CountRetriedAsync(CancellationToken cancellationToken) => throw Unsupported();

    public ValueTask<CatgaResult<Unit>> RetryNowAsync(Guid messageId, CancellationToken cancellationToken) =>
        throw Unsupported();

    public ValueTask<CatgaResult<Unit>> StopAsync(Guid messageId, CancellationToken cancellationToken) =>
        throw Unsupported();

    private static NotSupportedException Unsupported() =>
        new("The application uses a custom outbox, which can only show dead letters.");
}
