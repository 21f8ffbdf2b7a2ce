using System.Text.Json.Serialization;

namespace Catga.Cluster.Forwarding;

/// <summary>What became of a forwarded command.</summary>
/// <remarks>
/// Nobody changes the properties of an instance that others can see. They are not init-only, because the serializer
/// would then box each value and collect it in an array.
/// </remarks>
internal sealed record ForwardedAnswer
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

    /// <summary>Whether another attempt is safe and may end better.</summary>
    public bool MayRetry { get; set; }

    /// <summary>Whether the answer stays the same if it is asked for again, although the outcome is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsFinal { get; set; }

    /// <summary>The members in which the command differs from its type on the answering node.</summary>
    public IReadOnlyList<string>? Differences { get; set; }

    /// <summary>Why the sender has got no answer, as a sentence; null if it has got one.</summary>
    [JsonIgnore]
    public string? Failure { get; set; }

    /// <summary>Whether the sender has stopped waiting. Any other failure says more about the cause.</summary>
    [JsonIgnore]
    public bool IsLate { get; set; }

    /// <summary>The node that ran the command.</summary>
    public string? Node { get; set; }

    /// <summary>Where the answering node believes the leader to be, when it does not lead itself.</summary>
    public string? Leader { get; set; }

    /// <summary>The term in which <see cref="Leader"/> leads.</summary>
    public long Term { get; set; }

    public static ForwardedAnswer NotExecuted(CatgaError error, bool mayRetry = false) =>
        new() { Outcome = ForwardedOutcome.NotExecuted, Error = error, MayRetry = mayRetry };

    /// <summary>Stands for an answer that has not come. The command can be sent again.</summary>
    public static ForwardedAnswer Missing(ForwardedCommand command, string reason, bool mayHaveRun, bool isLate) =>
        (mayHaveRun ? Unknown(command, reason) : NotExecuted(ClusterErrors.NoLeader(reason))) with
        {
            MayRetry = true, Failure = reason, IsLate = isLate,
        };

    public static ForwardedAnswer Unknown(ForwardedCommand command, string reason, bool mayRetry = false) => new()
    {
        Outcome = ForwardedOutcome.Unknown,
        Error = ClusterErrors.OutcomeUnknown(command.CommandId, reason),
        MayRetry = mayRetry,
    };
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
    /// The command did not run, because this node cannot record its answer, as the sender demands with
    /// <see cref="ForwardedCommand.RecordedSince"/>. This happens while the nodes run different versions.
    /// </summary>
    NotRecordable,

    /// <summary>The command may or may not have run.</summary>
    Unknown,
}
