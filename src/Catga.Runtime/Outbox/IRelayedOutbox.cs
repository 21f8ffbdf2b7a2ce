namespace Catga.Outbox;

/// <summary>A store that notifies the relay in its process, beyond what <see cref="IOutboxStore"/> offers.</summary>
internal interface IRelayedOutbox
{
    /// <summary>Fires when there can be messages that the relay does not have.</summary>
    ChangeSignal Changed { get; }

    /// <summary>Sets the queue to which local handlers pass their messages, in addition to storing them.</summary>
    /// <param name="queue">The queue of the running relay; null when it ends.</param>
    void Connect(RelayQueue? queue);
}
