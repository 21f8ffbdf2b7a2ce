namespace Catga.Raft.Tests.Simulation;

/// <summary>The result of an applied command.</summary>
/// <param name="Outcome">The outcome of the command.</param>
/// <param name="Count">The counter at the time when the command took effect.</param>
public sealed record AppliedCommandResult(AppliedCommandOutcome Outcome, CounterValue Count)
{
    /// <summary>The result of an entry that is not a command.</summary>
    public static AppliedCommandResult Nothing { get; } = new(AppliedCommandOutcome.Counted, default);
}
