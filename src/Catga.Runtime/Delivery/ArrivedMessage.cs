using Catga.Cluster;
using Catga.Messaging;
using Catga.Tenancy;

namespace Catga.Delivery;

/// <summary>A message that is about to be handled, with its origin and the headers to propagate.</summary>
internal record ArrivedMessage(
    MessageEnvelope Envelope, MessageDelivery Delivery, IReadOnlyDictionary<string, string> Headers)
{
    /// <summary>The tenant of the message, if the application declares tenants.</summary>
    internal Tenant? Tenant { get; init; }

    /// <summary>The ID that detects a duplicate. On a bus, different tenants can have chosen the same one.</summary>
    internal Guid UniqueId => Tenant is { } tenant && Delivery.Origin != CommandContext.OutboxOrigin
        ? Tenant.Derive(tenant.Id, Envelope.Id)
        : Envelope.Id;

    internal CommandContext Describe(Guid commandId) => new()
    {
        CommandId = commandId,
        Timeout = Delivery.Timeout,
        Caller = Delivery.Sender,
        Origin = Delivery.Origin,
        IsFirst = Delivery is { IsFirst: true, FailedAttempts: 0 },
        Envelope = Envelope,
        Attempt = Delivery.FailedAttempts + 1,
        Headers = Headers,
    };
}

/// <summary>An event that is about to be handled.</summary>
internal sealed record ArrivedEvent(
    MessageEnvelope Envelope,
    MessageDelivery Delivery,
    IReadOnlyDictionary<string, string> Headers,
    INotification Event) : ArrivedMessage(Envelope, Delivery, Headers)
{
    /// <summary>Whether some handlers may already have handled it successfully.</summary>
    internal required bool MayBeRepeat { get; init; }

    /// <summary>Whether the next attempt can be made by another process.</summary>
    internal required bool OutlivesProcess { get; init; }
}

/// <summary>A placeholder for a message that only other processes of the service can deserialize.</summary>
internal sealed record UnreadMessage : INotification;
