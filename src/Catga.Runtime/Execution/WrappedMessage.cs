namespace Catga.Execution;

/// <summary>
/// A message of another library that a Catga request takes to the leader. The checks of forwarding apply to this
/// message instead of the request.
/// </summary>
internal sealed class WrappedMessage
{
    internal required object Message { get; init; }

    /// <summary>The type for which the message has a handler. The message itself can be of a derived type.</summary>
    internal required Type MessageType { get; init; }

    /// <summary>The name of the message outside this process.</summary>
    internal required string Name { get; init; }

    internal required Type ResponseType { get; init; }

    internal bool IsQuery { get; init; }

    /// <summary>Whether <see cref="Response"/> is set. Otherwise, the sender reads the returned JSON.</summary>
    internal bool HasResponse { get; private set; }

    internal object? Response
    {
        get;
        set => (field, HasResponse) = (value, true);
    }

    /// <summary>Returns the message that a request wraps; null for other requests.</summary>
    internal static WrappedMessage? In<TRequest>(TRequest request) =>
        request is IMessageWrapper wrapper ? wrapper.Wrapped : null;

    /// <summary>Returns the message that provides the command ID of a request; null if there is none.</summary>
    internal static IIdentified? FindIdentified(object? request) =>
        (In(request)?.Message ?? request) as IIdentified;
}

/// <summary>A request that takes a message of another library to the leader.</summary>
internal interface IMessageWrapper : Messaging.IContainsValidatedJson
{
    /// <summary>The message on the sending node; null if the request was deserialized.</summary>
    WrappedMessage? Wrapped { get; }
}
