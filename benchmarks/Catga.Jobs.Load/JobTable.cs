using System.Globalization;
using Shared;

namespace Catga.Jobs.Load;

/// <summary>The medians of all rounds as Markdown.</summary>
internal static class JobTable
{
    public static void Write(
        TextWriter writer, LoadSettings settings, Comparison comparison, IReadOnlyList<Measurement> all)
    {
        writer.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{settings.Due:N0} jobs are due at the same second, and {settings.Waiting:N0} are due tomorrow. The "
            + $"processor times are those of the idle process and of its database server.{comparison.Network}"));
        writer.WriteLine();
        writer.WriteLine("| | First job late by | All have run after | Idle process | Idle server | Remark |");
        writer.WriteLine("|---|---:|---:|---:|---:|---|");
        foreach (IGrouping<string, Measurement> library in all.GroupBy(each => each.Library))
        {
            Measurement[] rounds = [.. library];
            writer.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {LibraryLabels.NameOf(library.Key)} | {Median(rounds, each => each.First):N0} ms "
                + $"| {Describe(Median(rounds, each => each.Last ?? double.PositiveInfinity), settings)} "
                + $"| {Median(rounds, each => each.IdleProcess):0.0} ms/s "
                + $"| {Median(rounds, each => each.IdleServer):0.0} ms/s | {LibraryLabels.LackOf(library.Key)} |"));
        }

        writer.WriteLine();
        writer.WriteLine($"Jobs that ran twice: {all.Sum(each => each.Repeated)}.");
        writer.WriteLine();
    }

    private static string Describe(double last, LoadSettings settings) => double.IsFinite(last)
        ? string.Create(CultureInfo.InvariantCulture, $"{last:0.0} s")
        : string.Create(CultureInfo.InvariantCulture, $"not finished after {settings.Limit:N0} s");

    private static double Median(Measurement[] rounds, Func<Measurement, double> figure) =>
        Comparison.Median(rounds.Select(figure));
}
