using Catga.Dashboard.Lists;
using Catga.Dashboard.Queries;
using Catga.Messaging;

namespace Catga.Dashboard.Messages;

/// <summary>Searches, opens and changes the received messages that have failed.</summary>
/// <remarks>A broker message can only be read by moving it, so a search reads a limited number.</remarks>
internal sealed class FailedDeliveryList(IFailedDeliveries deliveries, NodeQueryRunner queries) : IRunOrMessageList
{
    private const int MaxSearched = 1_000;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    private IReadOnlyList<RetriedDelivery> Retried => (deliveries as IDeliveryAdministration)?.ListRetried() ?? [];

    public IReadOnlyList<OperatorAction> FindActs(ItemState state) =>
        state == ItemState.Failed ? [OperatorAction.Retry, OperatorAction.Discard] : [];

    /// <summary>Counts the failed messages. Without a broker connection, it fails fast with the reason.</summary>
    public Task<CatgaResult<int>> CountAsync(CancellationToken cancellationToken) => queries.TryAsync(
        async token => CatgaResult.Success(await deliveries.CountAsync(token).ConfigureAwait(false)),
        ConnectTimeout,
        cancellationToken);

    public async ValueTask<CatgaResult<SearchResultPage>> FindAsync(
        ListSearch search, CancellationToken cancellationToken)
    {
        if (MessageItems.Check(search) is { } mistake)
            return mistake;
        if (search.State == ItemState.Waiting
            || (search.State == ItemState.Retried && deliveries is not IDeliveryAdministration))
        {
            return CatgaError.Invalid("The broker cannot show waiting messages.");
        }

        if (search.State == ItemState.Retried)
        {
            return ToPage([.. Retried.Where(each => Matches(each.Message, search)).Select(Describe)], search) with
            {
                Limit = "The broker cannot show waiting messages. These are the last 100 that failed on this replica. "
                    + "They are retried automatically.",
            };
        }

        CatgaResult<int> count = await CountAsync(cancellationToken).ConfigureAwait(false);
        if (!count.IsSuccess)
            return count.Error;
        bool isFirstPart = search is { Text: null, Tenant: null, Id: null, From: 0 };
        IReadOnlyList<FailedDelivery> failed = await ReadAsync(
            search, isFirstPart ? IRunOrMessageList.PartSize + 1 : MaxSearched, cancellationToken)
            .ConfigureAwait(false);
        return ToPage([.. failed.Select(Describe)], search) with
        {
            Limit = count.Value > MaxSearched && !isFirstPart
                ? FormattableString.Invariant($"Only {MaxSearched:N0} of the {count.Value:N0} messages were read.")
                : null,
        };
    }

    public async ValueTask<CatgaResult<ListItemDetails>> OpenAsync(Guid id, CancellationToken cancellationToken)
    {
        ListSearch search = new() { Id = id };
        if (Retried.FirstOrDefault(each => Matches(each.Message, search)) is { } retried)
            return Open(Describe(retried), retried.Message, retried.NextAttempt);

        CatgaResult<int> count = await CountAsync(cancellationToken).ConfigureAwait(false);
        if (!count.IsSuccess)
            return count.Error;
        foreach (int most in (int[])[IRunOrMessageList.PartSize + 1, MaxSearched])
        {
            if (await ReadAsync(search, most, cancellationToken).ConfigureAwait(false) is [var failed, ..])
                return Open(Describe(failed), failed, nextAttempt: null);
        }

        return count.Value > MaxSearched
            ? CatgaError.Unavailable("The message is not among the first messages in the dead-letter queue.")
            : CatgaError.NotFound($"message {id}");
    }

    public async ValueTask<CatgaResult<int>> ChangeAsync(
        OperatorAction action, ListSearch search, Action<int> report, CancellationToken cancellationToken)
    {
        if (MessageItems.Check(search) is { } mistake)
            return mistake;
        if ((await CountAsync(cancellationToken).ConfigureAwait(false)).Error is { } error)
            return error;
        if (search is { Text: null, Tenant: null, Id: null })
        {
            return action == OperatorAction.Discard
                ? await deliveries.DiscardAllAsync(cancellationToken).ConfigureAwait(false)
                : await deliveries.SendAgainAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        }

        HashSet<Guid> ids = search.Id is { } one
            ? [one]
            : [.. (await ReadAsync(search, MaxSearched, cancellationToken).ConfigureAwait(false)).Select(IdOf)];
        if (deliveries is IDeliveryAdministration listed && ids.Count > 1)
            return await listed.DecideAsync(ids, action == OperatorAction.Discard, cancellationToken)
                .ConfigureAwait(false);

        int changed = 0;
        foreach (Guid id in ids)
        {
            CatgaResult<Unit> result = action == OperatorAction.Discard
                ? await deliveries.DiscardAsync(id, cancellationToken).ConfigureAwait(false)
                : await deliveries.SendAgainAsync(id, cancellationToken).ConfigureAwait(false);
            if (result.IsSuccess)
                report(++changed);
            else if (result.Error.Code != CatgaErrorCodes.NotFound)
                return result.Error;
        }

        return changed;
    }

    private static Guid IdOf(FailedDelivery message) => message.FailureId;

    private static bool Matches(FailedDelivery message, ListSearch search) =>
        (search.Id is null || search.Id == message.FailureId)
        && MessageItems.Matches(message, message.LastError, search);

    private static SearchResultPage ToPage(ListItem[] found, ListSearch search)
    {
        int from = (int)long.Min(search.From, found.Length);
        int end = int.Min(from + IRunOrMessageList.PartSize, found.Length);
        return new(found[from..end], end < found.Length ? end : null);
    }

    private static ListItemDetails Open(ListItem item, FailedDelivery message, DateTimeOffset? nextAttempt) =>
        MessageItems.Open(
            item,
            message,
            message.LastError,
            message.Details,
            new("Failed", At: message.FailedAt),
            new("Next attempt", At: nextAttempt),
            new("Sender", message.Sender),
            new("Queue", message.Queue));

    // After a failure of the broker, a message can be there twice, so remove duplicates.
    private async Task<IReadOnlyList<FailedDelivery>> ReadAsync(
        ListSearch search, int most, CancellationToken cancellationToken) =>
        [
            .. (await deliveries.GetFailedAsync(most, cancellationToken).ConfigureAwait(false))
                .DistinctBy(IdOf).Where(message => Matches(message, search)),
        ];

    private ListItem Describe(RetriedDelivery retried) => Describe(retried.Message) with
    {
        State = ItemState.Retried,
        Time = new("next attempt", At: retried.NextAttempt),
        Acts = [],
    };

    private ListItem Describe(FailedDelivery message) => new()
    {
        Id = message.FailureId,
        Name = message.Name,
        Headers = message.Headers,
        State = ItemState.Failed,
        Place = (message.Sender, message.Queue) switch
        {
            ({ } sender, { } queue) => $"from {sender} to {queue}",
            ({ } sender, null) => $"from {sender}",
            (null, var queue) => queue,
        },
        Time = message.FailedAt is { } at ? new("failed", At: at) : null,
        Attempts = message.Attempts,
        Content = MessageContentFormatter.ForList(message.Payload),
        Error = MessageContentFormatter.Shorten(message.LastError),
        Handlers = message.Details?.Handlers,
        Acts = FindActs(ItemState.Failed),
    };
}
