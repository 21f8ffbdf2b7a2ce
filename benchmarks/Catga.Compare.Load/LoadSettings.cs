using System.Globalization;
using Shared;

namespace Catga.Compare.Load;

/// <summary>The command-line options.</summary>
/// <param name="Workloads">What is measured. Default: all but those that measure the heap or a restart.</param>
/// <param name="Rounds">How many times both builds start new processes. Default: 5.</param>
/// <param name="Turns">How many times the builds alternate for each workload in a round. Default: 12.</param>
/// <param name="IdleSeconds">How long idle replicas are measured in a round. Default: 10.</param>
internal sealed record LoadSettings(IReadOnlyList<Workload> Workloads, int Rounds, int Turns, int IdleSeconds)
{
    public static LoadSettings Read(string[] arguments)
    {
        Dictionary<string, string> given = CommandLineOptions.Read(arguments);
        return new LoadSettings(
            given.TryGetValue("workloads", out string? names)
                ? [.. Workload.All.Intersect(names.Split(',').Select(Workload.Find))]
                : [.. Workload.All.Where(workload => !workload.MeasuresHeap && !workload.MeasuresRestart)],
            int.Parse(given.GetValueOrDefault("rounds", "5"), CultureInfo.InvariantCulture),
            int.Parse(given.GetValueOrDefault("turns", "12"), CultureInfo.InvariantCulture),
            int.Parse(given.GetValueOrDefault("idle-seconds", "10"), CultureInfo.InvariantCulture));
    }
}
