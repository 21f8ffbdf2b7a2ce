using System.Collections.Concurrent;
using Catga.Messaging;

namespace ReplicaNode;

/// <summary>A bus that remembers the keys of the messages that this process has published.</summary>
internal sealed class PublishedKeys : IMessageBus
{
    private readonly ConcurrentDictionary<string, bool> _keys = new(StringComparer.Ordinal);

    public bool Contains(string key) => _keys.ContainsKey(key);

    public ValueTask PublishAsync(MessageEnvelope envelope, CancellationToken cancellationToken = default)
    {
        _keys[envelope.Key!] = true;
        return default;
    }
}
