using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;
using Catga.Dispatch;

namespace Catga.Messaging;

/// <summary>The message names of one container. They are read once from its routes.</summary>
internal sealed class MessageRegistry : IMessageRegistry
{
    private readonly FrozenDictionary<string, Type> _typesByName;
    private readonly FrozenDictionary<Type, string> _namesByType;

    public MessageRegistry(RouteCatalog catalog, IEnumerable<MessageWithoutLocalHandler> registered)
    {
        MessageWithoutLocalHandler[] messages =
        [
            .. catalog.Routes
                .Select(route => new MessageWithoutLocalHandler(route.MessageName, route.MessageType))
                .Concat(catalog.EnqueuedMessages.Select(
                    type => new MessageWithoutLocalHandler(MessageNames.Of(type), type)))
                .Concat(registered)
                .Where(message => message.Type is { IsAbstract: false, IsInterface: false })
                .Distinct(),
        ];
        MessageWithoutLocalHandler[] readable =
        [
            .. messages.Union(messages.SelectMany(
                message => MessageNames.FormerOf(message.Type), (message, name) => message with { Name = name })),
        ];
        ThrowIfNamesAreShared(readable);
        _typesByName = readable.ToFrozenDictionary(
            message => message.Name, message => message.Type, StringComparer.Ordinal);
        _namesByType = messages.ToFrozenDictionary(message => message.Type, message => message.Name);
        Names = [.. _namesByType.Values.Order(StringComparer.Ordinal)];
    }

    public IReadOnlyCollection<string> Names { get; }

    public string GetName(Type messageType) =>
        _namesByType.TryGetValue(messageType, out string? name)
            ? name
            : throw new InvalidOperationException(
                $"{messageType} is not a registered message, so it has no name outside this process. Add a handler for "
                + $"it or, if only other processes handle it, call AddMessage<{messageType.Name}>().");

    public bool TryGetType(string name, [NotNullWhen(true)] out Type? messageType) =>
        _typesByName.TryGetValue(name, out messageType);

    private static void ThrowIfNamesAreShared(MessageWithoutLocalHandler[] messages)
    {
        IGrouping<string, MessageWithoutLocalHandler>? shared = messages
            .GroupBy(message => message.Name, StringComparer.Ordinal)
            .FirstOrDefault(group => group.Count() > 1);
        if (shared is not null)
        {
            throw new InvalidOperationException(
                $"The message name '{shared.Key}' "
                + $"is used by {string.Join(" and ", shared.Select(message => message.Type))}. "
                + "Give each message its own [MessageName].");
        }
    }
}
