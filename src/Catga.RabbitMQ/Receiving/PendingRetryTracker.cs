using System.Security.Cryptography;
using System.Text;
using Catga.Messaging;

namespace Catga.RabbitMQ.Receiving;

/// <summary>Remembers the last messages that have failed in this process, until their next attempt is due.</summary>
/// <remarks>
/// The broker cannot list them: reading a delay queue would count as a delivery, or restart the delay.
/// </remarks>
internal sealed class PendingRetryTracker(TimeProvider clock)
{
    private const int MaxMessages = 100;
    private const int MaxBytesEach = 128 * 1024;

    private readonly Lock _lock = new();
    private readonly List<RetriedDelivery> _messages = [];
    private int _localCount;

    /// <summary>How many messages wait in this process, where the broker does not count them.</summary>
    internal int LocalCount => Volatile.Read(ref _localCount);

    internal void CountWaitingHere(int change) => Interlocked.Add(ref _localCount, change);

    internal void Add(ReceivedDelivery received, MessageEnvelope envelope, FailureHistory history, TimeSpan pause)
    {
        byte[] content = envelope.Payload[..int.Min(envelope.Payload.Length, MaxBytesEach)].ToArray();
        FailedDelivery message = new(envelope with { Payload = content })
        {
            FailureId = new(SHA256.HashData(Encoding.UTF8.GetBytes($"{envelope.Id} {received.Queue}")).AsSpan(0, 16)),
            Queue = received.Queue,
            Sender = received.Delivery.BasicProperties.AppId,
            Attempts = history.FailedAttempts,
            LastError = history.Error,
            Details = FailureDetails.Read(history.Details),
            FailedAt = history.FailedAt,
        };
        lock (_lock)
        {
            _messages.RemoveAll(
                each => each.Message.FailureId == message.FailureId || each.NextAttempt <= history.FailedAt);
            if (_messages.Count == MaxMessages)
                _messages.RemoveAt(0);
            _messages.Add(new(message, history.FailedAt + pause));
        }
    }

    internal IReadOnlyList<RetriedDelivery> List()
    {
        DateTimeOffset now = clock.GetUtcNow();
        lock (_lock)
            return _messages.FindAll(each => each.NextAttempt > now);
    }
}
