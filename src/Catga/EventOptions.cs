namespace Catga;

/// <summary>Says how the outbox and buses deliver events, where earlier releases have done it differently.</summary>
/// <remarks>While an option is null, the start names it if it matters for the handlers of the program.</remarks>
public sealed class EventOptions
{
    /// <summary>Whether a retry calls all handlers that share a scope, also those that have succeeded.</summary>
    /// <value>
    /// Default: null, which means true if these handlers can pass values to each other, through a service or the event.
    /// With <c>UseDatabase</c> or <c>UseReplicatedStore</c>, each handler has a scope of its own.
    /// </value>
    public bool? RetriesAllHandlers { get; set; }

    /// <summary>Whether deliveries pass through the application's decorator of <see cref="IMediator"/>.</summary>
    /// <value>Default: null, which means true, or false with <c>UseDatabase</c> or <c>UseReplicatedStore</c>.</value>
    public bool? UsesMediator { get; set; }

    /// <summary>Whether <c>[Transactional]</c> and <c>[UsesOutbox]</c> on a class also apply to its events.</summary>
    /// <value>Default: null, which means true.</value>
    public bool? UsesAttributes { get; set; }

    /// <summary>Whether processes record their handlers, and keep the events for those that only others have.</summary>
    /// <value>Default: null, which means true with <c>UseDatabase</c>, or with the defaults of version 2.</value>
    public bool? RecordsHandlers { get; set; }
}
