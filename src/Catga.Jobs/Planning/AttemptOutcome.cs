using Catga.Background;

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
