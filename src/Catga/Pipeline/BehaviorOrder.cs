namespace Catga;

/// <summary>
/// The order of the built-in behaviors. A behavior with a lower order runs first and wraps the others.
/// </summary>
/// <remarks>Custom behaviors have order 0 by default.</remarks>
public static class BehaviorOrder
{
    /// <summary>Tracing runs first, so that it also records requests that are forwarded or rejected.</summary>
    public const int Tracing = -4000;

    /// <summary>
    /// Validation runs before a request is forwarded, so that an invalid one is rejected immediately.
    /// </summary>
    public const int Validation = -3500;

    /// <summary>Forwards requests to the owner of their key. Behaviors with a higher order run only there.</summary>
    public const int ForwardToOwner = -3100;

    /// <summary>Forwards requests to the leader. All behaviors with a higher order run only on the leader.</summary>
    public const int Forward = -3000;

    /// <summary>Rejects requests on a node that is not the leader.</summary>
    public const int LeaderOnly = -2000;

    /// <summary>Retries run on the node that handles the request. Each attempt has its own transaction.</summary>
    public const int Retry = -1900;

    /// <summary>The timeout applies to each attempt.</summary>
    public const int Timeout = -1800;

    /// <summary>
    /// A handler acquires its key before its transaction begins, and holds it until the transaction ends.
    /// </summary>
    public const int OneAtATime = -1600;

    /// <summary>The transaction contains everything that the inbox, the outbox and the handler write.</summary>
    public const int Transaction = -1500;

    /// <summary>
    /// The inbox returns the recorded reply for a message that was handled before, and skips the rest of the chain.
    /// </summary>
    public const int Inbox = -1000;

    /// <summary>The outbox stores messages after the behaviors with a higher order have returned a success.</summary>
    public const int Outbox = -500;

    /// <summary>The cancellation check runs directly around the handler, so both see the same token.</summary>
    public const int RollBackOnCancellation = int.MaxValue;

    /// <summary>The order of a behavior that does not set one.</summary>
    public const int Default = 0;
}
