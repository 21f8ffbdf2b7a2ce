using System.Globalization;
using Shared;

namespace Catga.Outbox.Load.Reporting;

/// <summary>The medians of all rounds as Markdown.</summary>
internal static class OutboxTable
{
    public static void Write(TextWriter writer, Comparison comparison, IReadOnlyList<Measurement> all)
    {
        string[] libraries = [.. all.Select(each => each.Library).Distinct()];
        Measurement[] busy = [.. all.Where(each => each.Writers > 0)];
        Print($"Handled messages per second.{comparison.Network}", busy, each => each.DeliveredPerSecond);
        PrintCells(
            $"The throughput of {Describe(libraries[0]).Name} to that of each, with the middle half of the rounds.",
            busy,
            (load, library) => Alternation.Compare(
                load[libraries[0]].Select(each => each.DeliveredPerSecond),
                load[library].Select(each => each.DeliveredPerSecond)));
        Print("Commands that are committed per second.", busy, each => each.CommittedPerSecond);
        Print("Messages that still wait when the writers stop.", busy, each => each.Backlog);
        Print("Microseconds of the process for each message.", busy, each => each.ProcessorTime);
        Print("Milliseconds from the call to the handler, median.", all, each => each.Median, "N1");
        Print("The same for 99 of 100 messages.", all, each => each.Slowest, "N1");
        foreach (string library in libraries.Where(each => Describe(each).Lack is not null))
            writer.WriteLine($"- {Describe(library).Name} gives less: {Describe(library).Lack}.");
        writer.WriteLine();
        writer.WriteLine($"Missing: {all.Sum(each => each.Missing)}. Repeated: {all.Sum(each => each.Repeated)}.");

        void Print(string title, IEnumerable<Measurement> rows, Func<Measurement, double> figure, string format = "N0")
        {
            PrintCells(title, rows, (load, library) =>
                Comparison.Median(load[library].Select(figure)).ToString(format, CultureInfo.InvariantCulture));
        }

        void PrintCells(
            string title, IEnumerable<Measurement> rows, Func<ILookup<string, Measurement>, string, string> cell)
        {
            writer.WriteLine(title);
            writer.WriteLine();
            writer.WriteLine(
                $"| Writers | Keys |{string.Concat(libraries.Select(each => $" {Describe(each).Name} |"))}");
            writer.WriteLine($"|---:|---|{string.Concat(libraries.Select(_ => "---:|"))}");
            foreach (var load in rows.GroupBy(each => (each.Writers, each.HasKeys)).OrderBy(load => load.Key))
            {
                ILookup<string, Measurement> turns = load.ToLookup(each => each.Library);
                writer.WriteLine(
                    $"| {(load.Key.Writers == 0 ? "idle" : load.Key.Writers)} | {(load.Key.HasKeys ? "yes" : "no")} "
                    + $"| {string.Join(" | ", libraries.Select(library => cell(turns, library)))} |");
            }

            writer.WriteLine();
        }
    }

    private static (string Name, string? Lack) Describe(string library) => library switch
    {
        "catga" => ("Catga", null),
        "catga-id" => ("Catga with ids", null),
        "release" => ("Earlier release", null),
        "release-id" => ("Earlier release with ids", null),
        "wolverine" => ("Wolverine", "its local queues keep the order of a key only within one process"),
        "cap" => ("CAP", "a handler and its record are separate commits, so a crash can repeat its effect"),
        _ => ("Table", "it has no Entity Framework, no retries, and one transaction for many messages"),
    };
}
