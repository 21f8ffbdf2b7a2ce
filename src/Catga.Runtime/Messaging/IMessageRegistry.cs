using System.Diagnostics.CodeAnalysis;

namespace Catga.Messaging;

/// <summary>
/// Maps message names to types and types to names. A name that comes from another process can only be converted to a
/// type that is registered here.
/// </summary>
/// <remarks>
/// The registry contains every message that has a handler in this process, every message that the code passes to
/// <c>IOutbox.Enqueue</c>, and the messages that were added with <c>AddMessage</c>. It does not contain abstract
/// classes and interfaces.
/// </remarks>
public interface IMessageRegistry
{
    /// <summary>The registered names, in ordinal order.</summary>
    IReadOnlyCollection<string> Names { get; }

    /// <summary>Gets the name of a message type.</summary>
    /// <param name="messageType">The type of the message.</param>
    /// <returns>The name that identifies the message outside this process.</returns>
    /// <exception cref="InvalidOperationException">
    /// The type is not registered. The exception message explains how to register it.
    /// </exception>
    string GetName(Type messageType);

    /// <summary>Gets the message type with a given name.</summary>
    /// <param name="name">The name. It can come from another process.</param>
    /// <param name="messageType">The type of the message when this method returns true.</param>
    /// <returns>True when the name is registered.</returns>
    bool TryGetType(string name, [NotNullWhen(true)] out Type? messageType);
}
