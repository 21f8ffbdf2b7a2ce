using Catga.Messaging;

namespace Catga.Cluster;

/// <summary>Describes a command on its way to the leader.</summary>
public sealed record CommandContext
{
    /// <summary>The <see cref="Origin"/> of the events that this service delivers to itself.</summary>
    internal const string OutboxOrigin = "outbox";

    /// <summary>The ID of the command. It is the same on every attempt.</summary>
    /// <value>
    /// The command's <see cref="IIdentified.MessageId"/>. A new ID if it has none, or if it is for the leader and is a
    /// query, or runs again because of <see cref="NotHandledOnceAttribute"/>.
    /// </value>
    public required Guid CommandId { get; init; }

    /// <summary>The remaining time that the sender waits for the response.</summary>
    /// <remarks>The sender of a <c>SendAsync</c> call waits longer while the leader is running the command.</remarks>
    public required TimeSpan Timeout { get; init; }

    /// <summary>
    /// The name that <see cref="Catga.Inbox.IInboxCaller"/> returned on the sending node. Clients cannot set it.
    /// Without that service, the value identifies the user who sent an <c>Idempotency-Key</c>.
    /// </summary>
    /// <value>Null if the caller is unknown. A custom forwarder must send this value to the leader.</value>
    public string? Caller { get; init; }

    /// <summary>The source of a command that no client sent, such as a schedule name or queue name.</summary>
    /// <value>Null for a command from a client.</value>
    public string? Origin { get; init; }

    /// <summary>
    /// The headers to propagate with the command, such as its tenant. Set them for <c>ICommandReceiver</c>,
    /// which cannot call the context hooks of your scope.
    /// </summary>
    /// <value>Default: null, which means the headers that the calling code is already propagating.</value>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <inheritdoc cref="Inbox.Requester.User"/>
    internal ulong? User { get; init; }

    /// <summary>Whether the sender gets what a local call would give it: all the time, and the exceptions.</summary>
    internal bool IsDirectSend { get; init; }

    /// <summary>Whether the ID is new, so that there is no earlier reply to look up.</summary>
    internal bool IsFirst { get; init; }

    /// <summary>The message in which a bus has delivered the command; null for other origins.</summary>
    internal MessageEnvelope? Envelope { get; init; }

    /// <summary>Which attempt to handle <see cref="Envelope"/> this is.</summary>
    internal int Attempt { get; init; } = 1;

    /// <summary>Whether a job or a bus on another node repeats the command after a failure.</summary>
    internal bool IsDelivery { get; init; }

    /// <summary>The run on another node whose handler has sent the command, as text.</summary>
    internal string? SendingRun { get; init; }

    /// <summary>The key of the keyed task on another node that has sent the command.</summary>
    internal KeyFence? Fence { get; init; }
}
