using System.Collections.Concurrent;

namespace Catga.Messaging;

/// <summary>Tells a check that Catga has serialized a message, before that message is stored or sent.</summary>
/// <remarks>An observer can throw to reject the message.</remarks>
internal sealed class SerializationObservers
{
    private readonly ConcurrentDictionary<Type, Action> _typeObservers = new();

    /// <summary>Observes all messages of a type.</summary>
    internal void AddForType(Type message, Action observer) => _typeObservers[message] = observer;

    internal void Notify(object message)
    {
        if (_typeObservers.TryGetValue(message.GetType(), out Action? observer))
            observer();
    }
}
