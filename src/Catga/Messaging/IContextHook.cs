namespace Catga.Messaging;

/// <summary>
/// Propagates scoped values, such as the tenant or culture, with commands and messages. <c>AddContextHook</c> registers
/// the hook as a scoped service.
/// </summary>
public interface IContextHook
{
    /// <summary>Writes this scope's values when a request is sent or a message is enqueued.</summary>
    /// <param name="headers">The headers that are already being propagated. Names are case-insensitive.</param>
    void Write(IDictionary<string, string> headers);

    /// <summary>Restores the values in a new scope, before the handler and its services are created.</summary>
    /// <remarks>
    /// Any sender can set a message's headers, so they do not prove a user's identity. An exception fails the attempt.
    /// </remarks>
    /// <param name="headers">The received headers; empty for a job. Names are case-insensitive.</param>
    void Restore(IReadOnlyDictionary<string, string> headers);
}
