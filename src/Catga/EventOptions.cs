namespace Catga;

/// <summary>Options for the delivery of events from the outbox and from a bus.</summary>
public sealed class EventOptions
{
    /// <summary>
    /// Whether an event with an ordering key becomes a run per handler if its relay stopped before it was handled.
    /// Events of other types can overtake such runs. If false, the key keeps its order, but an event that crashes its
    /// process also crashes each later relay.
    /// </summary>
    /// <value>Default: true.</value>
    public bool IsolatesKeyedEvents { get; set; } = true;
}
