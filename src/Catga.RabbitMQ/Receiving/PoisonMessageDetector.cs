using Catga.Background;
using Catga.RabbitMQ.Formats;
using Microsoft.Extensions.Options;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Receiving;

/// <summary>Finds the poison message that crashes the process, among all messages that the crash requeues.</summary>
/// <remarks>
/// Frequently redelivered messages run one at a time, and each is acknowledged before the next one begins. So after
/// another crash, the first of them is the likely cause. A copy that counts this crash goes to the end of the queue. A
/// healthy message succeeds there, and a poison message is dead-lettered after it has been blamed three times.
/// </remarks>
internal sealed class PoisonMessageDetector(IOptions<RabbitMqOptions> options)
{
    // A rolling update can requeue a message once or twice.
    private const int SuspiciousRedeliveries = 3;

    // A message that keeps its position is never copied, so its crashes look the same as graceful stops.
    private const int MaxOrderedRedeliveries = 12;

    // RabbitMQ 4 deletes a message after 20 redeliveries, unless its queue has a dead-letter exchange.
    private const int MaxRedeliveries = 16;
    private const int MaxRemembered = 10_000;

    // Real time. During a broker alarm, no message can be moved, and the others must continue.
    private static readonly TimeSpan MoveTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly HashSet<int> _seen = [];
    private Task _moved = Task.CompletedTask;
    private Task _returned = Task.CompletedTask;
    private bool _hasBlamed;

    /// <summary>Schedules a message for handling. Must be called in delivery order.</summary>
    /// <param name="received">The message.</param>
    /// <param name="handle">Handles the message according to its verdict. It must not throw.</param>
    internal void Schedule(ReceivedDelivery received, Func<ReceivedDelivery, Task> handle)
    {
        // With one lock, the order of a key and that of the suspects cannot contradict each other.
        lock (_lock)
        {
            ReceivedDelivery judged = received with { Verdict = Classify(received) };
            if (judged.Verdict > CrashVerdict.Suspect)
            {
                // A handler that began earlier could crash the process before the message has moved.
                Task moving = Task.Run(() => handle(judged), CancellationToken.None);
                _moved = Task.WhenAll(_moved, Task.WhenAny(moving.WaitAsync(MoveTimeout, TimeProvider.System)));
                return;
            }

            Task ready = judged.Verdict == CrashVerdict.Suspect ? Task.WhenAll(_moved, _returned) : _moved;
            Task done = HandleInOrderAsync(judged, ready, handle);
            if (judged.Verdict == CrashVerdict.Suspect || judged.Delivery.Redelivered)
                _returned = Task.WhenAll(_returned, done);
        }
    }

    private static async Task HandleInOrderAsync(
        ReceivedDelivery received, Task ready, Func<ReceivedDelivery, Task> handle)
    {
        using KeyedAsyncLock<string>.Ticket? ticket =
            received.Key is { } key ? received.ConsumedQueue.Order.Enqueue(key) : null;

        // The caller takes the next message from the connection, so it must not run the handler itself.
        await (ticket?.Acquired ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        await ready.ConfigureAwait(false);
        await handle(received).ConfigureAwait(false);
    }

    private CrashVerdict Classify(ReceivedDelivery received)
    {
        IReadOnlyBasicProperties properties = received.Delivery.BasicProperties;
        int crashes = properties.ReadNumber(HeaderNames.Crashes);
        if (!received.Delivery.Redelivered)
            return crashes > 0 ? CrashVerdict.Suspect : CrashVerdict.None;

        // A classic queue does not count deliveries. There, each startup blames one unordered message.
        int returns = properties.ReadNumber(HeaderNames.Deliveries);
        bool keepsPlace = options.Value.KeepsOrder && received.Key is not null;
        bool isLikely = keepsPlace
            ? returns >= MaxOrderedRedeliveries
            : crashes > 0 || returns > SuspiciousRedeliveries || (returns == 0 && received.Key is null);
        if (IsNew(received) && isLikely && !_hasBlamed)
        {
            _hasBlamed = true;
            PostAttemptAction next =
                received.ConsumedQueue.Attempts
                    .Decide(AttemptOutcomeKind.Unknown, Guid.Empty, failures: 0, crashes + 1).Step;
            return keepsPlace || next == PostAttemptAction.Fail ? CrashVerdict.Poison : CrashVerdict.Blamed;
        }

        // A queue that Catga has declared for KeepsOrder dead-letters the message itself.
        return returns >= MaxRedeliveries && !(keepsPlace && options.Value.DeclaresTopology) ? CrashVerdict.NearLimit
            : crashes > 0 || returns >= SuspiciousRedeliveries ? CrashVerdict.Suspect
            : CrashVerdict.None;
    }

    // If this process has already seen the message, the cause was a lost connection and not a crash.
    private bool IsNew(ReceivedDelivery received)
    {
        HashCode hash = new();
        hash.Add(received.Delivery.BasicProperties.MessageId, StringComparer.Ordinal);
        hash.AddBytes(received.Delivery.Body.Span);
        if (_seen.Count == MaxRemembered)
            _seen.Clear();
        return _seen.Add(hash.ToHashCode());
    }
}

/// <summary>The action for a redelivered message. Values above <see cref="Suspect"/> call no handler.</summary>
internal enum CrashVerdict
{
    /// <summary>It is handled as usual.</summary>
    None,

    /// <summary>It is handled after the suspects and the redelivered messages that precede it.</summary>
    Suspect,

    /// <summary>It is replaced by a copy, whose delivery count starts at zero.</summary>
    NearLimit,

    /// <summary>It is replaced by a copy with an incremented crash count.</summary>
    Blamed,

    /// <summary>It is dead-lettered.</summary>
    Poison,
}
