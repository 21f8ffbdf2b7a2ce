using Catga.Execution;
using Catga.Inbox;
using Catga.Messaging;

namespace Catga.Cluster;

/// <summary>Finds the caller of the current command.</summary>
/// <param name="commands">The current command.</param>
/// <param name="headers">Decides which headers count as content.</param>
/// <param name="own">The application's own information about its callers, if it has any.</param>
/// <param name="user">Finds the user of an HTTP request; null without a cluster package.</param>
internal sealed class CommandCallerResolver(
    CommandScope commands, ContextHeaders headers, IInboxCaller? own = null, IRequestUser? user = null)
    : IIdempotencyKeyOwners
{
    /// <inheritdoc cref="Requester.User"/>
    /// <remarks>An application's caller without a name lets all users share their IDs.</remarks>
    internal ulong? User => commands.Running is { } running ? running.Context.User
        : own is { Name: null } ? null
        : user?.Hash;

    // For a forwarded command, the application's IInboxCaller would return the sending node, not the real caller.
    internal string? Name => commands.Running is { } running
        ? running.Context.Caller
        : own is null ? commands.Context.IdempotencyKeyOwner?.Name : own.Name;

    internal bool IsDelivery => commands.Context.IsDelivery;

    /// <summary>Returns a message's caller. An idempotency key's user applies only to that key's ID.</summary>
    internal string? NameFor(Guid messageId) =>
        Name is var name && (!IdempotencyKeyOwner.IsOwner(name) || IdempotencyKeyOwner.Owns(name, messageId))
            ? name
            : null;

    /// <summary>Adds the caller, the context headers and the user of the running code to a key with content.</summary>
    internal InboxKey Complete(InboxKey key) =>
        (key with { Caller = NameFor(key.MessageId) }).From(new(Hash(commands.Headers), User));

    /// <summary>Returns the key of a received command. Call it after the context hooks have run.</summary>
    internal InboxKey KeyOf(ReceivedCommand received) => KeyOf(received, commands.Headers);

    /// <summary>Returns the key of a received command before the hooks have read the headers of its bus.</summary>
    internal InboxKey KeyAsSent(ReceivedCommand received) =>
        KeyOf(received, received.Context.Envelope is null ? received.Context.Headers : null) with { Content = null };

    public string? OwnerOf(Guid messageId) => Name is var name
        && (IdempotencyKeyOwner.Owns(name, messageId)
            || IdempotencyKeyOwner.Owns(commands.Context.IdempotencyKeyOwner?.Name, messageId))
            ? name
            : null;

    // Only the IDs that an application chooses can be the same for different requesters.
    private InboxKey KeyOf(ReceivedCommand received, IReadOnlyDictionary<string, string>? values) =>
        received.Target is { IsEvent: false, IsInternal: false, Type: var type }
        && type.IsAssignableTo(typeof(IIdentified))
            ? received.Key.From(new(values is null ? null : Hash(values), received.Context.User))
            : received.Key;

    private ulong Hash(IReadOnlyDictionary<string, string> values) =>
        headers.Describe(values) is { } text ? Requester.Hash(text) : 0;
}
