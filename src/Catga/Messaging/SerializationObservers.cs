using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Messaging;

/// <summary>Gives a check the JSON that Catga writes for a message, before that JSON is stored or sent.</summary>
/// <remarks>A check must not serialize the message itself, because a converter may consume a stream.</remarks>
internal sealed class SerializationObservers
{
    private ConditionalWeakTable<object, Action<byte[], JsonTypeInfo>>? _observers;

    /// <summary>Observes one instance of a message. The observer can throw to reject it.</summary>
    internal void Add(object message, Action<byte[], JsonTypeInfo> observer) =>
        LazyInitializer.EnsureInitialized(ref _observers, static () => []).AddOrUpdate(message, observer);

    internal void Notify(object message, byte[] json, JsonTypeInfo contract)
    {
        if (_observers is { } observers && observers.TryGetValue(message, out Action<byte[], JsonTypeInfo>? observer))
            observer(json, contract);
    }
}
