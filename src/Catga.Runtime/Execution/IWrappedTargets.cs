namespace Catga.Execution;

/// <summary>The messages of another library that other nodes can send in an <see cref="IMessageWrapper"/>.</summary>
internal interface IWrappedTargets
{
    IReadOnlyList<CommandTarget> All { get; }

    /// <summary>Whether a type is a message of that library, or its wrapper.</summary>
    bool IsWrapped(Type message);

    /// <summary>Finds a message by its name, or by a former one.</summary>
    CommandTarget? Find(string name);

    /// <summary>Sends a message through that library, with the services of a scope.</summary>
    ValueTask<object?> SendAsync(IServiceProvider scope, object message, CancellationToken cancellationToken);

    /// <summary>Returns the message in a received command; null if the command is not a valid wrapper.</summary>
    (string Name, byte[] Body)? Unwrap(string command, ReadOnlySpan<byte> body);
}
