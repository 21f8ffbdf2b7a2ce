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
    : INotification, IRunEvent
    where TCommand : notnull
{
    /// <summary>The command. <see cref="OneAtATimeAttribute"/> reads its key from this command.</summary>
    [JsonPropertyName(RunEventNames.Command)]
    public required TCommand Command { get; init; }

    /// <summary>
    /// The error that the last attempt returned, or <see cref="CatgaErrorCodes.HandlerFailed"/> after an exception or a
    /// crash.
    /// </summary>
    [JsonPropertyName(RunEventNames.Error)]
    public required CatgaError Error { get; init; }

    /// <summary>The ID with which <c>IJobScheduler</c> finds or discards the failed run.</summary>
    [JsonPropertyName(RunEventNames.RunId)]
    public Guid RunId { get; init; }

    /// <summary>The number of attempts that have started.</summary>
    [JsonPropertyName(RunEventNames.Attempts)]
    public int Attempts { get; init; }

    object IRunEvent.Command => Command;
}
