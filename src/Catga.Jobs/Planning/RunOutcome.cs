namespace Catga.Jobs.Planning;

/// <summary>How a run has ended.</summary>
/// <param name="Id">The run ID.</param>
/// <param name="State">Its state; null if there is no such run.</param>
/// <param name="Queue">Its queue.</param>
/// <param name="Error">Its <see cref="JobRun.Error"/>.</param>
/// <param name="Result">Its <see cref="JobRun.Result"/>.</param>
internal sealed record RunOutcome(Guid Id, JobRunState? State, string? Queue, string? Error, string? Result)
{
    internal bool HasEnded => State is not (JobRunState.Waiting or JobRunState.Running);
}
