using Catga.Messaging;

namespace Catga.Cluster;

/// <summary>Describes a command on its way to the leader.</summary>
public sealed record CommandContext
{
    /// <summary>The <see cref="Origin"/> of the events that this service delivers to itself.</summary>
    internal const string OutboxOrigin = "outbox";

    /// <summary>The id of the command. It is the same on every attempt.</summary>
    /// <value>The <see cref="IIdentified.MessageId"/> of the command, or else a new id.</value>
    public required Guid CommandId { get; init; }

    /// <summary>How long the sender still waits for the answer.</summary>
    public required TimeSpan Timeout { get; init; }

    /// <summary>
    /// The name that <see cref="Catga.Inbox.IInboxCaller"/> returned on the node where the command was sent. Clients
    /// cannot set it. Without that service, it stands for the user who has sent an <c>Idempotency-Key</c>.
    /// </summary>
    /// <value>Null when the caller is not known. A custom forwarder has to send this value to the leader.</value>
    public string? Caller { get; init; }

    /// <summary>
    /// Where the command comes from if no client has sent it, such as the name of a schedule or of a queue.
    /// </summary>
    /// <value>Null for a command of a client.</value>
    public string? Origin { get; init; }

    /// <summary>Whether no command before had this id, so that there is no earlier answer to look for.</summary>
    internal bool IsFirst { get; init; }

    /// <summary>The message in which a bus has delivered the command; null for other origins.</summary>
    internal MessageEnvelope? Envelope { get; init; }

    /// <summary>Which attempt to handle <see cref="Envelope"/> this is.</summary>
    internal int Attempt { get; init; } = 1;

    /// <summary>The headers that travel with the command; null for those of the code that sends it.</summary>
    internal IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>The key of the keyed task on another node that has sent the command.</summary>
    internal KeyFence? Fence { get; init; }

    /// <summary>Describes a request that no behavior has described yet.</summary>
    internal static CommandContext Of(
        object? request, TimeSpan timeout, CommandCaller caller, TimeProvider clock) => new()
    {
        CommandId = request is IIdentified { MessageId: var id } && id != Guid.Empty
            ? id
            : Guid.CreateVersion7(clock.GetUtcNow()),
        Timeout = timeout,
        Caller = request is IIdentified identified ? caller.NameFor(identified.MessageId) : caller.Name,
    };
}
