using Catga.Outbox;

namespace Catga.Store.Transactions;

/// <summary>The outbox messages of a transaction. The transaction's lock protects them.</summary>
/// <remarks>A nested command adds its messages before its sender does, so they are sorted by their enqueue.</remarks>
internal sealed class TransactionMessages
{
    private readonly List<EnqueuedMessage> _messages = [];
    private Dictionary<Guid, int>? _places;

    internal int Count => _messages.Count;

    internal void RecordEnqueue(Guid messageId) => (_places ??= []).TryAdd(messageId, _places.Count);

    internal void Add(IReadOnlyList<EnqueuedMessage> messages)
    {
        _messages.AddRange(messages);
        foreach (EnqueuedMessage message in messages)
            RecordEnqueue(message.Envelope.Id);
    }

    internal bool Contains(Guid messageId) => _messages.Exists(message => message.Envelope.Id == messageId);

    /// <summary>Returns the name of a message that has this ordering key and no delay; null if there is none.</summary>
    internal string? FindName(string key) => _messages
        .Where(message => message.Delay == TimeSpan.Zero && message.Envelope.Key == key)
        .Select(message => message.Envelope.Name).FirstOrDefault();

    internal void Remove(IReadOnlyList<EnqueuedMessage> messages)
    {
        HashSet<Guid> ids = [.. messages.Select(message => message.Envelope.Id)];
        _messages.RemoveAll(message => ids.Contains(message.Envelope.Id));
    }

    internal void KeepFirst(int count)
    {
        if (count < _messages.Count)
            _messages.RemoveRange(count, _messages.Count - count);
    }

    internal EnqueuedMessage[] Sort() =>
        Count < 2 ? [.. _messages] : [.. _messages.OrderBy(message => _places![message.Envelope.Id])];
}
