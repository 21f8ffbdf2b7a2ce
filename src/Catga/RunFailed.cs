using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace Catga;

/// <summary>
/// The event that Catga sends when an enqueued command, a delayed command, a timer or a job has failed for good. To opt
/// in, add an <see cref="INotificationHandler{TNotification}"/> for it.
/// </summary>
/// <remarks>
/// Catga stores the event atomically with the failure, also if crashes caused the failure. Because the handler may
/// compensate for the command, the run can then no longer be retried, unless the command's handler allows that with
/// <c>[Background(AllowsRetryAfterFailureEvent = true)]</c>. A command without a transaction, or one for the owner of
/// a key, may have taken effect despite the failure.
/// </remarks>
/// <typeparam name="TCommand">The exact type of the command.</typeparam>
public sealed record RunFailed<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] TCommand>
    : INotification, IRunFailed
    where TCommand : notnull
{
    /// <summary>The command. <see cref="OneAtATimeAttribute"/> reads its key from this command.</summary>
    [JsonPropertyName(FailureEventNames.Command)]
    public required TCommand Command { get; init; }

    /// <summary>
    /// The error that the last attempt returned, or <see cref="CatgaErrorCodes.HandlerFailed"/> after an exception or a
    /// crash.
    /// </summary>
    [JsonPropertyName(FailureEventNames.Error)]
    public required CatgaError Error { get; init; }

    /// <summary>The ID with which <c>IJobScheduler</c> finds or discards the failed run.</summary>
    [JsonPropertyName(FailureEventNames.RunId)]
    public Guid RunId { get; init; }

    /// <summary>The number of attempts that have started.</summary>
    [JsonPropertyName(FailureEventNames.Attempts)]
    public int Attempts { get; init; }

    object IRunFailed.Command => Command;
}

/// <summary>A <see cref="RunFailed{TCommand}"/> of any command.</summary>
internal interface IRunFailed
{
    object Command { get; }
}

/// <summary>The stored names of <see cref="RunFailed{TCommand}"/> and its members.</summary>
internal static class FailureEventNames
{
    internal const string Command = "command";
    internal const string Error = "error";
    internal const string RunId = "runId";
    internal const string Attempts = "attempts";

    /// <summary>Derives the event's name, so that a process without the command's type can store the event.</summary>
    internal static string Of(string commandName) => $"RunFailed<{commandName}>";

    /// <summary>Returns the command type of a failure event; null for other messages.</summary>
    internal static Type? FindCommand(Type message) =>
        message.IsConstructedGenericType && message.GetGenericTypeDefinition() == typeof(RunFailed<>)
            ? message.GenericTypeArguments[0]
            : null;
}
