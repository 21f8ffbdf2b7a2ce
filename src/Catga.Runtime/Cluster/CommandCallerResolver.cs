using Catga.Execution;
using Catga.Inbox;
using Catga.Messaging;

namespace Catga.Cluster;

/// <summary>Finds the caller of the current command.</summary>
/// <param name="commands">The current command.</param>
/// <param name="headers">Decides which headers count as content.</param>
/// <param name="own">The application's own information about its callers, if it has any.</param>
/// <param name="user">Finds the user of an HTTP request; null without a package for ASP.NET Core.</param>
internal sealed class CommandCallerResolver(
    CommandScope commands, ContextHeaders headers, IInboxCaller? own = null, IRequestUser? user = null)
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
        (key with { Caller = NameFor(key.MessageId) }).From(Describe(commands.Headers, User));

    /// <summary>Returns the key of a received command. Call it after the context hooks have run.</summary>
    internal InboxKey KeyOf(ReceivedCommand received) => KeyOf(received, commands.Headers);

    /// <summary>Returns the key of a received command before the hooks have read the headers of its bus.</summary>
    internal InboxKey KeyAsSent(ReceivedCommand received) =>
        KeyOf(received, received.Context.Envelope is null ? received.Context.Headers : null) with { Content = null };

    // Only the IDs that an application chooses can be the same for different requesters.
    private InboxKey KeyOf(ReceivedCommand received, IReadOnlyDictionary<string, string>? values)
    {
        CommandContext context = received.Context;
        bool hasOwnId = received.Target is { IsEvent: false, IsInternal: false, Type: var type }
            && type.IsAssignableTo(typeof(IIdentified));
        InboxKey key = hasOwnId ? received.Key.From(Describe(values, context.User)) : received.Key;
        if (headers.Tenants is not { } tenants)
            return key;

        string? tenant = tenants.Find(values ?? context.Headers)?.Id;
        bool isChosen =
            context.Envelope is null ? hasOwnId : tenant is not null && context.Origin != CommandContext.OutboxOrigin;
        return isChosen ? key.ForTenant(tenant, context.User is not null) : key;
    }

    private Requester Describe(IReadOnlyDictionary<string, string>? values, ulong? userHash) => values is null
        ? new(Headers: null, userHash)
        : new(Hash(headers.Describe(values)), userHash)
        {
            HeadersWithoutTenant =
                headers.Tenants is { } tenants ? Hash(headers.Describe(values, tenants.Header)) : null,
        };

    private static ulong Hash(string? text) => text is null ? 0 : Requester.Hash(text);
}
