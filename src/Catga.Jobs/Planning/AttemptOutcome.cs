namespace Catga.Jobs.Planning;

/// <summary>How an attempt ended.</summary>
/// <param name="Run">The run, as it was stored when the attempt began.</param>
/// <param name="End">How it ended.</param>
/// <param name="Error">The reason; null after a success or an interruption.</param>
internal sealed record AttemptOutcome(JobRun Run, AttemptEnd End, string? Error = null)
{
    public string? StackTrace { get; init; }

    /// <summary>The activity of the attempt; null if it had none.</summary>
    public string? TraceParent { get; init; }
}

/// <summary>The ways in which an attempt can end. Nodes send each other the numbers.</summary>
internal enum AttemptEnd
{
    /// <summary>The handler has returned a success.</summary>
    Succeeded,

    /// <summary>The handler has returned a success, and its transaction has ended the run.</summary>
    Committed,

    /// <summary>The handler has returned an error, or has thrown an exception.</summary>
    Failed,

    /// <summary>The handler has said that no further attempt can help.</summary>
    Refused,

    /// <summary>The command may have taken effect. It can only be repeated with the same id.</summary>
    Unknown,

    /// <summary>The attempt was cancelled or has not begun, and the command is not the reason.</summary>
    Interrupted,

    /// <summary>The attempt has not begun, and should not be made at once.</summary>
    Postponed,
}
