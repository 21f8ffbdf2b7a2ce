namespace Catga.Jobs.Results;

/// <summary>Reads how runs have ended. The answer has one entry for each ID.</summary>
/// <param name="Ids">The run IDs.</param>
/// <param name="WithResults">Whether the answer includes errors and results, which can be large.</param>
[MessageName("catga.jobs.read_outcomes")]
internal sealed record ReadOutcomes(IReadOnlyList<Guid> Ids, bool WithResults) : IRequest<IReadOnlyList<RunOutcome>>;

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
