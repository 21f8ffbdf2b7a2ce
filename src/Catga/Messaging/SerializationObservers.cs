using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Catga.Messaging;

/// <summary>Tells a check that Catga has serialized a message, before that message is stored or sent.</summary>
/// <remarks>An observer can throw to reject the message.</remarks>
internal sealed class SerializationObservers
{
    private readonly ConcurrentDictionary<Type, Action> _typeObservers = new();
    private ConditionalWeakTable<object, Action>? _instanceObservers;

    /// <summary>Observes one instance of a message.</summary>
    internal void Add(object message, Action observer) =>
        LazyInitializer.EnsureInitialized(ref _instanceObservers, static () => []).AddOrUpdate(message, observer);

    /// <summary>Observes all messages of a type.</summary>
    internal void AddForType(Type message, Action observer) => _typeObservers[message] = observer;

    /// <summary>Whether an instance has its own observer.</summary>
    internal bool IsObserved(object message) => _instanceObservers?.TryGetValue(message, out _) == true;

    internal void Notify(object message)
    {
        if (_typeObservers.TryGetValue(message.GetType(), out Action? observer))
            observer();
        if (_instanceObservers is { } observers && observers.TryGetValue(message, out observer))
            observer();
    }
}
