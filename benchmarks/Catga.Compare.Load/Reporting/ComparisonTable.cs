using System.Globalization;
using Shared;

namespace Catga.Compare.Load.Reporting;

/// <summary>The medians of all rounds as Markdown.</summary>
internal static class ComparisonTable
{
    // Half of the slowdown that the comparison must detect.
    private const double Threshold = 1.05;

    /// <summary>Writes the table.</summary>
    /// <returns>Whether the working copy is slower in a workload.</returns>
    public static bool Write(TextWriter writer, IReadOnlyList<RoundResult> results)
    {
        writer.WriteLine("Each cell has the working copy, and then the release. Figures are per operation, or per");
        writer.WriteLine("second of an idle replica. Ratios are medians, with the range of the rounds.");
        writer.WriteLine();
        writer.WriteLine("| Workload | CPU, µs | Bytes | Round trips | Elapsed ratio | CPU ratio | CPU verdict |");
        writer.WriteLine("|---|---:|---:|---:|---:|---:|---|");
        bool isSlower = false;
        foreach (IGrouping<Workload, RoundResult> rounds in Select(measuresHeap: false))
        {
            double[] ratios = [.. rounds.Select(round => round.GetRatio(cost => cost.Processor))];
            double[] elapsed = [.. rounds.Select(round => round.GetRatio(cost => cost.Elapsed))];
            isSlower |= Exceeds(ratios);
            string verdict = Exceeds(ratios) ? "**slower**"
                : Exceeds([.. ratios.Select(ratio => 1 / ratio)]) ? "faster"
                : "no difference";
            writer.WriteLine(
                $"| {rounds.Key.Name} | {Format(rounds, cost => cost.Processor)} "
                + $"| {Format(rounds, cost => cost.Bytes)} | {Format(rounds, cost => cost.RoundTrips)} "
                + $"| {(rounds.Key.IsIdle ? "" : Format(elapsed))} | {Format(ratios)} | {verdict} |");
        }

        foreach (IGrouping<Workload, RoundResult> rounds in Select(measuresHeap: true))
        {
            writer.WriteLine();
            writer.WriteLine(
                $"{rounds.Key.Name}: each operation keeps {Format(rounds, cost => cost.Heap)} bytes of the heap. "
                + $"Ratio: {Format([.. rounds.Select(round => round.GetRatio(cost => cost.Heap))])}");
        }

        return isSlower;

        IEnumerable<IGrouping<Workload, RoundResult>> Select(bool measuresHeap) =>
            results.Where(result => result.Workload.MeasuresHeap == measuresHeap).GroupBy(result => result.Workload);
    }

    // One round in five may disagree, because a single pair of processes can be an outlier.
    private static bool Exceeds(double[] ratios) =>
        Comparison.Median(ratios) > Threshold && ratios.Count(ratio => ratio <= 1) <= ratios.Length / 5;

    private static string Format(double[] ratios) => FormattableString.Invariant(
        $"{Comparison.Median(ratios):0.00} ({ratios.Min():0.00} to {ratios.Max():0.00})");

    private static string Format(IEnumerable<RoundResult> rounds, Func<Cost, double> figure)
    {
        Turn[] turns = [.. rounds.SelectMany(round => round.Turns)];
        return $"{Median(turn => turn.Current)} / {Median(turn => turn.Release)}";

        string Median(Func<Turn, Cost> build)
        {
            double median = Comparison.Median(turns.Select(build).Select(figure));
            return median.ToString(median < 20 ? "0.00" : "N0", CultureInfo.InvariantCulture);
        }
    }
}
