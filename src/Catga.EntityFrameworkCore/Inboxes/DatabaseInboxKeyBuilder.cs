using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Inbox;
using Catga.Messaging;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Inboxes;

/// <summary>Adds the caller to the key of a message, and a digest of its content.</summary>
internal sealed class DatabaseInboxKeyBuilder(
    CommandCallerResolver caller,
    IOptions<MessageSerializerOptions> messageOptions,
    CurrentTransaction current,
    ApplicationDatabase database,
    ReplyStatements replies)
    : IInboxKeys, IDeliveryOriginProvider, IReplyLookup
{
    public bool IsDelivery => caller.IsDelivery;

    public InboxKey Complete<TRequest>(InboxKey key, TRequest request)
    {
        JsonTypeInfo typeInfo = messageOptions.Value.Json.GetTypeInfo<TRequest>();
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(request, typeInfo);
        return caller.Complete(key.WithContent(typeof(TRequest), json));
    }

    public async ValueTask<InboxTurn<TResponse>> FindAsync<TResponse>(InboxKey key, CancellationToken cancellationToken)
    {
        var wanted = ReplyKey.Of(key);
        ReplyRow? row = current.Transaction is { } transaction
            ? await replies.FindAsync(transaction.Context, wanted, cancellationToken).ConfigureAwait(false)
            : await database.RunAsync((context, token) => replies.FindAsync(context, wanted, token), cancellationToken)
                .ConfigureAwait(false);
        return row is null
            ? InboxTurn<TResponse>.First
            : InboxTurn<TResponse>.Repeat(replies.Read<TResponse>(row, wanted));
    }
}
