using System.Globalization;
using Shared;

namespace Catga.Jobs.Load.Queues;

/// <summary>The medians of all rounds as Markdown.</summary>
internal static class QueueTable
{
    internal static void Write(TextWriter writer, Comparison comparison, ILookup<string, QueueFigures> cases)
    {
        if (cases.Count == 0)
            return;

        writer.WriteLine($"The processor times are those for one command.{comparison.Network}");
        writer.WriteLine();
        writer.WriteLine("| | Commands per second | Catga to this | Delay when idle | Process | Server | Remark |");
        writer.WriteLine("|---|---:|---:|---:|---:|---:|---|");
        foreach (IGrouping<string, QueueFigures> rounds in cases)
        {
            string Median(Func<QueueFigures, double> figure, string format) => Show(rounds.Select(figure), format);

            string own = rounds.Key.EndsWith("keyed", StringComparison.Ordinal) ? "keyed" : "catga";
            string ratio = QueueRun.TakesTurns(rounds.Key) && rounds.Key != own
                ? Alternation.Compare(cases[own].Select(each => each.Rate), rounds.Select(each => each.Rate))
                : "";
            writer.WriteLine(
                $"| {LibraryLabels.NameOf(rounds.Key)} | {Median(each => each.Rate, "N0")} | {ratio} "
                + $"| {Median(each => each.Delay, "0.0 ms")} | {Median(each => each.Process, "#,0 µs")} "
                + $"| {Median(each => each.Server, "#,0 µs")} "
                + $"| {LibraryLabels.LackOf(rounds.Key)}{rounds.Last().Remark}"
                + $"{Median(each => each.Megabytes, "'The heap has' 0 MB")} |");
        }
    }

    private static string Show(IEnumerable<double> figures, string format) =>
        Comparison.Median(figures.DefaultIfEmpty()) is > 0 and var median
            ? median.ToString(format, CultureInfo.InvariantCulture)
            : "";
}

/// <summary>What was measured of one case. Zero means that the case does not measure it.</summary>
/// <param name="Rate">Commands per second.</param>
/// <param name="Delay">Milliseconds until the handler of an idle queue begins.</param>
/// <param name="Megabytes">The size of the heap.</param>
/// <param name="Process">The processor time of the process for one command, in microseconds.</param>
/// <param name="Server">The same for the database server.</param>
/// <param name="Remark">Further figures, in words.</param>
internal sealed record QueueFigures(
    double Rate, double Delay = 0, double Megabytes = 0, double Process = 0, double Server = 0, string Remark = "");
