using System.Text.Json.Serialization;

namespace Catga.Cluster.Forwarding;

/// <summary>The response to a forwarded command, which describes its outcome.</summary>
/// <remarks>
/// Treat a shared instance as immutable. The properties are not init-only, because the serializer would then box each
/// value and collect it in an array.
/// </remarks>
internal sealed record ForwardedCommandResponse
{
    /// <summary>The position of the command in the request.</summary>
    public int Index { get; set; }

    [JsonRequired]
    public ForwardedOutcome Outcome { get; set; }

    /// <summary>What the handler returned, or the data of the exception that it threw, as JSON.</summary>
    [JsonConverter(typeof(RawJsonConverter))]
    public ReadOnlyMemory<byte>? Value { get; set; }

    /// <summary>Why there is no value.</summary>
    public CatgaError? Error { get; set; }

    /// <summary>The registered name of the exception that the handler threw; null when it threw none.</summary>
    public string? Exception { get; set; }

    /// <summary>Whether a retry is safe and may succeed.</summary>
    public bool MayRetry { get; set; }

    /// <summary>Whether a retry would get the same response, although the outcome is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsFinal { get; set; }

    /// <summary>Why the sender received no response, as a sentence; null if it received one.</summary>
    [JsonIgnore]
    public string? Failure { get; set; }

    /// <summary>Whether the failure is a timeout, which says less about the cause than any other failure.</summary>
    [JsonIgnore]
    public bool IsLate { get; set; }

    /// <summary>The node that ran the command.</summary>
    public string? Node { get; set; }

    /// <summary>The leader's address according to the responding node, if that node is not the leader.</summary>
    public string? Leader { get; set; }

    /// <summary>The term in which <see cref="Leader"/> leads.</summary>
    public long Term { get; set; }

    public static ForwardedCommandResponse NotExecuted(CatgaError error, bool mayRetry = false) =>
        new() { Outcome = ForwardedOutcome.NotExecuted, Error = error, MayRetry = mayRetry };

    /// <summary>Creates a substitute for a response that never arrived. The command can be retried.</summary>
    public static ForwardedCommandResponse Missing(
        ForwardedCommand command, string reason, bool mayHaveRun, bool isLate) =>
        (mayHaveRun ? Unknown(command, reason) : NotExecuted(ClusterErrors.NoLeader(reason))) with
        {
            MayRetry = true, Failure = reason, IsLate = isLate,
        };

    public static ForwardedCommandResponse Unknown(ForwardedCommand command, string reason) =>
        new() { Outcome = ForwardedOutcome.Unknown, Error = ClusterErrors.OutcomeUnknown(command.CommandId, reason) };
}

internal enum ForwardedOutcome
{
    /// <summary>The handler ran and returned a value.</summary>
    Succeeded,

    /// <summary>The handler ran and returned an error, or threw.</summary>
    Failed,

    /// <summary>The command did not run.</summary>
    NotExecuted,

    /// <summary>
    /// The command did not run, because this node cannot record its reply, as the sender requires with
    /// <see cref="ForwardedCommand.RecordedSince"/>. This happens while the nodes run different versions.
    /// </summary>
    NotRecordable,

    /// <summary>The command may or may not have run.</summary>
    Unknown,
}
