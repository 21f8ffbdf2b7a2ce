using Shared;

namespace Catga.Compare.Load.Reporting;

/// <summary>The turns of one workload in one round.</summary>
internal sealed record RoundResult(Workload Workload, IReadOnlyList<Turn> Turns)
{
    /// <summary>Returns the median of the working copy's figure divided by that of the release.</summary>
    public double GetRatio(Func<Cost, double> figure) =>
        Comparison.Median(Turns.Select(turn => figure(turn.Current) / figure(turn.Release)));
}
