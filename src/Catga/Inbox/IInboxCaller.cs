namespace Catga.Inbox;

/// <summary>
/// Provides the name of the caller whose message is being handled. Registering an implementation is optional.
/// </summary>
/// <remarks>
/// With it, two callers can use the same message id without getting each other's replies. Register the implementation
/// as a singleton, because it is also called outside a request. In a cluster, it is called on the node where a command
/// was sent, and the name is sent with the command. Without it, only an id from the header <c>Idempotency-Key</c>
/// has a caller, which is the authenticated user.
/// </remarks>
public interface IInboxCaller
{
    /// <summary>
    /// A stable name of the caller, such as a tenant, a user or a client id; null when the caller is not known.
    /// </summary>
    /// <value>A name that is forwarded in a cluster can have at most 256 bytes in UTF-8.</value>
    string? Name { get; }
}
