using System.Globalization;

namespace Catga.RabbitMQ.Load.Reporting;

/// <summary>The medians of all rounds as Markdown.</summary>
internal static class LoadTable
{
    public static void Write(TextWriter writer, IReadOnlyList<Measurement> all)
    {
        writer.WriteLine("| load | library | messages/s | of the loop | committed/s | backlog | processor | heap |");
        writer.WriteLine("|---|---|---:|---:|---:|---:|---:|---:|");
        var loads = all
            .GroupBy(each => (each.Writers, each.Library))
            .OrderBy(load => load.Key.Writers == 0 ? int.MaxValue : load.Key.Writers);
        foreach (var load in loads)
        {
            Measurement[] rounds = [.. load];
            string name = load.Key.Writers == 0 ? "receiving" : $"{load.Key.Writers} writers";
            writer.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {name} | {load.Key.Library} | {Median(rounds, each => each.Rate):N0} "
                + $"| {CompareWithLoop(rounds, all)} "
                + $"| {Median(rounds, each => each.Committed):N0} | {Median(rounds, each => each.Backlog):N0} "
                + $"| {Median(rounds, each => each.ProcessorTime):N0} µs "
                + $"| {(load.Key.Writers == 0 ? $"{Median(rounds, each => each.Heap):N0} MB" : "")} |"));
        }

        writer.WriteLine();
        writer.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{all.Count} loads. Missing messages: {all.Sum(each => each.Missing)}. "
            + $"Repeated: {all.Sum(each => each.Repeated)}."));
    }

    /// <summary>
    /// Divides each rate by that of the loop in the same round. Returns the median, and the range of the middle half.
    /// </summary>
    private static string CompareWithLoop(Measurement[] rounds, IReadOnlyList<Measurement> all)
    {
        double[] ratios =
        [
            .. from own in rounds
            from loop in all
            where loop.Library == "loop" && own.Library != "loop"
            where loop.Round == own.Round && loop.Writers == own.Writers
            orderby own.Rate / loop.Rate
            select own.Rate / loop.Rate,
        ];
        int quarter = ratios.Length / 4;
        return ratios.Length == 0 ? "" : string.Create(
            CultureInfo.InvariantCulture,
            $"{Median(ratios, ratio => ratio):N2} ({ratios[quarter]:N2} to {ratios[^(quarter + 1)]:N2})");
    }

    private static double Median<T>(T[] rounds, Func<T, double> figure)
    {
        double[] ordered = [.. rounds.Select(figure).Order()];
        return (ordered[(ordered.Length - 1) / 2] + ordered[ordered.Length / 2]) / 2;
    }
}
