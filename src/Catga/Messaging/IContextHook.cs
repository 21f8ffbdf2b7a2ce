namespace Catga.Messaging;

/// <summary>
/// Lets values of a scope, such as the tenant or the culture, travel with commands and with messages.
/// <c>AddContextHook</c> registers it for each scope.
/// </summary>
public interface IContextHook
{
    /// <summary>Writes the values of this scope, when a request is sent or a message is enqueued.</summary>
    /// <param name="headers">The headers that travel already. Their names ignore case.</param>
    void Write(IDictionary<string, string> headers);

    /// <summary>Restores the values in a new scope, before the handler and its services are created.</summary>
    /// <remarks>
    /// Whoever can send a message can choose its headers, so they prove nothing about a user. An exception fails the
    /// attempt.
    /// </remarks>
    /// <param name="headers">The headers that have arrived; none for a job. Their names ignore case.</param>
    void Restore(IReadOnlyDictionary<string, string> headers);
}
