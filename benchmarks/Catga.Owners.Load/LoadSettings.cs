using System.Globalization;
using Catga.Owners.Load.Clusters;
using Shared;

namespace Catga.Owners.Load;

/// <summary>The command-line options. eng/benchmarks/owners describes them.</summary>
internal sealed class LoadSettings(string[] arguments)
{
    private readonly Dictionary<string, string> _given = CommandLineOptions.Read(arguments);
    private readonly Comparison _comparison = Comparison.Read(arguments);

    public string[] Cases => Split("cases", "calls,storm,hold,kill");

    public string[] SelectedSides =>
        Split("sides", $"{ComparedClusters.Postgres},{ComparedClusters.Raft},{ComparedClusters.Orleans}");

    /// <summary>The selected sides. By default, each of Catga's is followed by its earlier build.</summary>
    public string[] StormSides => _given.ContainsKey("sides") || _comparison.OtherBuild is null
        ? SelectedSides
        : [.. SelectedSides.SelectMany(
            side => side == ComparedClusters.Orleans ? [side] : new[] { side, ComparedClusters.ReleaseOf(side) })];

    public int Turns => Number("turns", 3);

    public int[] InFlight => [.. Split("in-flight", "1,64").Select(int.Parse)];

    public double Seconds => double.Parse(_given.GetValueOrDefault("seconds", "1.5"), CultureInfo.InvariantCulture);

    public double WarmUp => double.Parse(_given.GetValueOrDefault("warm-up", "15"), CultureInfo.InvariantCulture);

    public int Claims => Number("claims", 10_000);

    public int Existing => Number("existing", 600);

    public int Held => Number("held", 50_000);

    public int Steps => Number("steps", 5);

    public int TaskKeys => Number("keys", 300);

    public int Kills => Number("kills", 1);

    public string? Logs => _given.GetValueOrDefault("logs");

    public string ProgramOf(string side) => side != ComparedClusters.Orleans
        ? _comparison.ProgramOf(side)
        : _given.GetValueOrDefault("silo") ?? throw new InvalidOperationException("Orleans needs the option --silo.");

    private string[] Split(string name, string fallback) => _given.GetValueOrDefault(name, fallback).Split(',');

    private int Number(string name, int fallback) =>
        _given.TryGetValue(name, out string? text) ? int.Parse(text, CultureInfo.InvariantCulture) : fallback;
}
