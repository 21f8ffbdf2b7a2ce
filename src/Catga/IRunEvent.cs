namespace Catga;

/// <summary>A <see cref="RunFailed{TCommand}"/> or <see cref="RunStopped{TCommand}"/> of any command.</summary>
internal interface IRunEvent
{
    object Command { get; }
}

/// <summary>The stored names of each <see cref="IRunEvent"/> and its members.</summary>
internal static class RunEventNames
{
    internal const string Failed = "RunFailed";
    internal const string Stopped = "RunStopped";

    internal const string Command = "command";
    internal const string Error = "error";
    internal const string RunId = "runId";
    internal const string Attempts = "attempts";
    internal const string IsDiscarded = "isDiscarded";

    /// <summary>Derives the event's name, so that a process without the command's type can store the event.</summary>
    internal static string Of(string kind, string commandName) => $"{kind}<{commandName}>";

    internal static string Of(Type runEvent, string commandName) =>
        Of(runEvent.GetGenericTypeDefinition() == typeof(RunFailed<>) ? Failed : Stopped, commandName);

    /// <summary>Returns the command type of an <see cref="IRunEvent"/>; null for other messages.</summary>
    internal static Type? FindCommand(Type message) =>
        message.IsConstructedGenericType && message.GetGenericTypeDefinition() is var definition
        && (definition == typeof(RunFailed<>) || definition == typeof(RunStopped<>))
            ? message.GenericTypeArguments[0]
            : null;
}
