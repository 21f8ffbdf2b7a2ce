using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Cluster;
using Catga.Inbox;
using Catga.Messaging;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Inboxes;

/// <summary>Adds the caller to the key of a message, and a digest of its content.</summary>
internal sealed class DatabaseInboxKeys(CommandCaller caller, IOptions<MessageSerializerOptions> messages)
    : IInboxKeys, IKnowsDelivery
{
    public bool IsDelivery => caller.IsDelivery;

    public InboxKey Complete<TRequest>(InboxKey key, TRequest request)
    {
        JsonTypeInfo typeInfo = messages.Value.Json.GetTypeInfo(typeof(TRequest));
        return key with
        {
            Caller = caller.Name,
            Digest = SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(request, typeInfo)),
        };
    }
}
