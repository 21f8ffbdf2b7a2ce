namespace Catga.Inbox;

/// <summary>
/// Provides the name of the caller whose message is being handled. Registering an implementation is optional.
/// </summary>
/// <remarks>
/// This service lets two callers use the same message ID without receiving each other's replies. Register the
/// implementation as a singleton, because it is also called outside a request. In a cluster, it is called on the
/// sending node, and the name is forwarded with the command. Without this service, only an ID from the
/// <c>Idempotency-Key</c> header has a caller, which is the authenticated user.
/// </remarks>
public interface IInboxCaller
{
    /// <summary>
    /// A stable name for the caller, such as a tenant, user or client ID; null if the caller is unknown.
    /// </summary>
    /// <value>A name that is forwarded in a cluster is limited to 256 bytes in UTF-8.</value>
    string? Name { get; }
}
