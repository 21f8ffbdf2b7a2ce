using Catga.Messaging;

namespace Catga.Testing.Messages;

/// <summary>Records the published and failed messages of all nodes that share this object.</summary>
internal sealed class MessageHistory
{
    private readonly Lock _lock = new();
    private readonly SortedList<int, MessageEnvelope> _publishedMessages = [];
    private readonly Dictionary<Guid, FailedMessage> _failedMessages = [];
    private int _publishingCount;
    private int _version;

    public IReadOnlyList<MessageEnvelope> Published
    {
        get
        {
            lock (_lock)
                return [.. _publishedMessages.Values];
        }
    }

    /// <summary>The messages whose last attempt has failed, and a number that changes with every attempt.</summary>
    public (int Version, int Publishing, IReadOnlyList<FailedMessage> Failed) Status
    {
        get
        {
            lock (_lock)
                return (_version, _publishingCount, [.. _failedMessages.Values]);
        }
    }

    /// <summary>Starts an attempt and returns its position, because nested attempts can end before it.</summary>
    public int Begin()
    {
        lock (_lock)
        {
            _publishingCount++;
            return ++_version;
        }
    }

    public void End(int position, MessageEnvelope envelope, Exception? failure)
    {
        lock (_lock)
        {
            _version++;
            _publishingCount--;
            if (failure is not null)
            {
                _failedMessages[envelope.Id] = new FailedMessage(envelope.Id, envelope.Name, failure);
                return;
            }

            _failedMessages.Remove(envelope.Id);
            _publishedMessages.Add(position, envelope);
        }
    }
}

/// <summary>A message whose last attempt has failed.</summary>
internal sealed record FailedMessage(Guid Id, string Name, Exception Failure);
