using System.Globalization;

namespace Catga.Jobs.Tests.Simulation.Worlds;

/// <summary>Counts what has happened in all seeds. A rule proves nothing if its situation never occurs.</summary>
internal sealed class SimulationCoverageStatistics<TCounted>
    where TCounted : struct, Enum
{
    private readonly TCounted[] _all = Enum.GetValues<TCounted>();
    private readonly int[] _counts = new int[Enum.GetValues<TCounted>().Length];

    public override string ToString() => string.Join('\n', _all.Zip(_counts, (counted, count) => $"{counted}: {count}"));

    /// <summary>Reads a count from the output of a simulation.</summary>
    internal static int Read(string output, TCounted counted) =>
        int.Parse(output.Split($"\n{counted}: ")[1].Split('\n')[0], CultureInfo.InvariantCulture);

    internal void Add(TCounted counted) => AddIf(condition: true, counted);

    internal void AddIf(bool condition, TCounted counted) => _counts[Array.IndexOf(_all, counted)] += condition ? 1 : 0;
}
