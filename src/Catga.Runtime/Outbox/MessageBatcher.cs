namespace Catga.Outbox;

/// <summary>Buffers messages briefly under high load, so that a broker can store them as a batch.</summary>
/// <param name="linger">How long a message can be held back; zero if none is.</param>
/// <param name="clock">Measures this time.</param>
internal sealed class MessageBatcher(TimeSpan linger, TimeProvider clock)
{
    /// <summary>Up to this many messages per period are not buffered, because batching would save little.</summary>
    internal const int Few = 20;

    private readonly Lock _lock = new();
    private List<OutboxMessage>? _heldMessages;
    private long _periodStart;
    private int _passedCount;

    /// <summary>Holds a message back, if many others have arrived just before it.</summary>
    /// <param name="message">The message.</param>
    /// <param name="release">Receives the buffered messages on another thread when the period ends.</param>
    /// <returns>False when the caller must publish the message now.</returns>
    internal bool TryHold(OutboxMessage message, Action<List<OutboxMessage>> release)
    {
        lock (_lock)
        {
            if (_heldMessages is null)
            {
                if (clock.GetElapsedTime(_periodStart) >= linger)
                {
                    _periodStart = clock.GetTimestamp();
                    _passedCount = 0;
                }

                if (++_passedCount <= Few)
                    return false;
                StartPeriod(release);
            }

            _heldMessages!.Add(message);
            return true;
        }
    }

    private void StartPeriod(Action<List<OutboxMessage>> release) => _ = ReleaseLaterAsync(_heldMessages = [], release);

    private async Task ReleaseLaterAsync(List<OutboxMessage> held, Action<List<OutboxMessage>> release)
    {
        await Task.Delay(linger, clock).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        lock (_lock)
        {
            _heldMessages = null;
            if (held.Count > Few)
                StartPeriod(release);
        }

        release(held);
    }
}
