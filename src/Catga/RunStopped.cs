using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace Catga;

/// <summary>
/// The event that Catga sends when a run has been stopped or discarded, in the dashboard or with <c>IJobScheduler</c>.
/// To opt in, add an <see cref="INotificationHandler{TNotification}"/> for it.
/// </summary>
/// <remarks>
/// Catga stores the event atomically with the end of the run. It sends none for <c>CancelAsync</c>, for a timer that is
/// moved or canceled, or for a discarded run whose <see cref="RunFailed{TCommand}"/> was final. A command without a
/// transaction, or one for the owner of a key, may have taken effect in an earlier attempt.
/// </remarks>
/// <typeparam name="TCommand">The exact type of the command.</typeparam>
public sealed record RunStopped<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] TCommand>
    : INotification, IRunEvent
    where TCommand : notnull
{
    /// <summary>The command. <see cref="OneAtATimeAttribute"/> reads its key from this command.</summary>
    [JsonPropertyName(RunEventNames.Command)]
    public required TCommand Command { get; init; }

    /// <summary>The ID of the run.</summary>
    [JsonPropertyName(RunEventNames.RunId)]
    public Guid RunId { get; init; }

    /// <summary>Whether the run had failed and was discarded. Otherwise, it was waiting or running.</summary>
    [JsonPropertyName(RunEventNames.IsDiscarded)]
    public bool IsDiscarded { get; init; }

    object IRunEvent.Command => Command;
}
