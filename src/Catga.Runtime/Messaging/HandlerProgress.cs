namespace Catga.Messaging;

/// <summary>The handlers of one message, by their names. Each attempt adds to it.</summary>
internal sealed class HandlerProgress
{
    internal HashSet<string> Succeeded { get; init; } = [];

    /// <summary>The handlers that the message was intended for, even if they move to another queue.</summary>
    internal HashSet<string> Meant { get; init; } = [];

    internal IEnumerable<string> Owed => Meant.Except(Succeeded, StringComparer.Ordinal);
}
