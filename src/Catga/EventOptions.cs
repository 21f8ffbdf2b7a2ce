namespace Catga;

/// <summary>Controls aspects of outbox and bus event delivery that differed in earlier releases.</summary>
/// <remarks>If an option is null and affects the application's handlers, Catga reports it at startup.</remarks>
public sealed class EventOptions
{
    /// <summary>
    /// Whether a retry calls all handlers that share a scope, including those that already succeeded.
    /// </summary>
    /// <value>
    /// Default: null, which means true if these handlers can share values through a service or the event. With
    /// <c>UseDatabase</c> or <c>UseReplicatedStore</c>, each handler has its own scope.
    /// </value>
    public bool? RetriesAllHandlers { get; set; }

    /// <summary>Whether deliveries pass through the application's <see cref="IMediator"/> decorator.</summary>
    /// <value>Default: null, which means true, or false with <c>UseDatabase</c> or <c>UseReplicatedStore</c>.</value>
    public bool? UsesMediator { get; set; }

    /// <summary>Whether <c>[Transactional]</c> and <c>[UsesOutbox]</c> on a class also apply to its events.</summary>
    /// <value>Default: null, which means true.</value>
    public bool? UsesAttributes { get; set; }

    /// <summary>
    /// Whether processes record their handlers and retain events for handlers that exist only in other processes.
    /// </summary>
    /// <value>Default: null, which means true with <c>UseDatabase</c> or the version 2 defaults.</value>
    public bool? RecordsHandlers { get; set; }

    /// <summary>
    /// Whether an event with an ordering key becomes a run per handler if its relay stopped before it was handled.
    /// Events of other types can overtake such runs. If false, the key keeps its order, but an event that crashes its
    /// process also crashes each later relay.
    /// </summary>
    /// <value>Default: true. With the version 1 defaults, no event is isolated.</value>
    public bool IsolatesKeyedEvents { get; set; } = true;
}
