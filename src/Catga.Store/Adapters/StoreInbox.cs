using Catga.Cluster;
using Catga.Inbox;
using Catga.Store.Inboxes;
using Catga.Store.Machine;
using Catga.Store.Transactions;

namespace Catga.Store.Adapters;

/// <summary>
/// The inbox of the replicated store. In a transaction, the reply is recorded together with the changes of the handler,
/// so the message has an effect only once. Without a transaction, a message can be handled again if the node crashes
/// before the reply is recorded.
/// </summary>
internal sealed class StoreInbox(
    StoreLogClient log,
    AmbientStoreTransaction current,
    StoreCapacity capacity,
    IStoreSerializer serializer,
    IOptions<StoreOptions> options)
    : IInboxStore
{
    private readonly InboxKeyLocks _locks = new();

    // A nested command takes no lock, because two senders could wait for each other. The commit detects a duplicate.
    private StoreTransaction? Joined => current.Transaction is { IsInNestedCommand: true } joined ? joined : null;

    public async ValueTask<InboxTurn<TResponse>> BeginAsync<TResponse>(
        InboxKey key, CancellationToken cancellationToken = default)
    {
        if (Joined is { } joined)
        {
            return joined.FindNestedReply(ReplyFormat.KeyOf(key)) is { } pending
                ? Repeat<TResponse>(key, pending.Digest, pending.Reply.Span, serializer)
                : Find<TResponse>(key, log, serializer);
        }

        if (await _locks.TakeAsync(key, cancellationToken).ConfigureAwait(false) is { } reused)
            return InboxTurn<TResponse>.Repeat(reused);

        bool isFirst = false;
        try
        {
            // With a transaction, this check is not needed: the commit fails if there is a newer reply.
            if (current.Transaction is null
                && await log.ConfirmReadAsync(ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false)
                    is { } refusal)
            {
                return InboxTurn<TResponse>.Repeat(refusal);
            }

            InboxTurn<TResponse> turn = Find<TResponse>(key, log, serializer);
            isFirst = turn.IsFirst;
            return turn;
        }
        finally
        {
            if (!isFirst)
                _locks.End(key);
        }
    }

    public async ValueTask RecordAsync<TResponse>(
        InboxKey key, CatgaResult<TResponse> reply, CancellationToken cancellationToken = default)
    {
        if (Joined is null)
            _locks.Require(key);
        byte[] bytes = ReplyFormat.Write(key, reply, serializer);
        if (bytes.Length > options.Value.MaxReplyBytes)
        {
            throw new StoreException(StoreErrors.TooLarge(
                $"The response to {key.MessageName}", bytes.Length, options.Value.MaxReplyBytes,
                nameof(StoreOptions.MaxReplyBytes)));
        }

        RecordedReply recorded =
            capacity.CreateReply(ReplyFormat.KeyOf(key), ReplySuffix.Toggle(key.Digest.Span, bytes), bytes);
        if (current.Transaction is { } transaction)
        {
            transaction.Record(recorded);

            // A repeat must wait until the transaction has ended, because there is no reply before.
            if (Joined is null)
                transaction.WhenEnded(() => _locks.End(key));
            return;
        }

        CommitCommand command = new() { Reply = recorded, MaxCost = capacity.GetLimit(addsEntries: false) };
        CatgaResult<Unit> result = await log.ProposeAsync<Unit>(command, cancellationToken).ConfigureAwait(false);

        // After a conflict, the store contains the reply of another node, which handled the message at the same time.
        if (!result.IsSuccess && result.Error.Code != CatgaErrorCodes.Conflict)
            throw new StoreException(result.Error);
        _locks.End(key);
    }

    public ValueTask AbandonAsync(InboxKey key, CancellationToken cancellationToken = default)
    {
        if (Joined is not null)
            return ValueTask.CompletedTask;

        _locks.Require(key);
        _locks.End(key);
        return ValueTask.CompletedTask;
    }

    internal static InboxTurn<TResponse> Find<TResponse>(InboxKey key, StoreLogClient log, IStoreSerializer serializer)
        => ReplyTable.FindHandled(ReplyFormat.KeyOf(key), log.State, log.Time) is { } reply
            ? Repeat<TResponse>(key, reply.Digest.Span, reply.Reply.Span, serializer)
            : InboxTurn<TResponse>.First;

    private static InboxTurn<TResponse> Repeat<TResponse>(
        InboxKey key, ReadOnlySpan<byte> digest, ReadOnlySpan<byte> reply, IStoreSerializer serializer) =>
        InboxTurn<TResponse>.Repeat(
            ReplyFormat.CheckDigest(key, digest, reply, serializer) ?? ReplyFormat.Read<TResponse>(reply, serializer));
}

/// <summary>Adds the caller and a digest of the content to the key of a message.</summary>
internal sealed class StoreInboxKeys(IStoreSerializer serializer, CommandCallerResolver caller, StoreLogClient log)
    : IInboxKeys, IDeliveryOriginProvider, IReplyLookup
{
    public bool IsDelivery => caller.IsDelivery;

    public InboxKey Complete<TRequest>(InboxKey key, TRequest request) =>
        caller.Complete(key.WithContent(
            typeof(TRequest),
            serializer is JsonStoreSerializer json
                ? json.SerializeWithoutNotes(request)
                : serializer.Serialize(request)));

    public ValueTask<InboxTurn<TResponse>> FindAsync<TResponse>(InboxKey key, CancellationToken cancellationToken) =>
        new(StoreInbox.Find<TResponse>(key, log, serializer));
}
