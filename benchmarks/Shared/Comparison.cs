using System.Globalization;

namespace Shared;

/// <summary>The options that the benchmarks on PostgreSQL have in common.</summary>
/// <param name="Latency">The milliseconds that are added to each round trip. Default: 0.</param>
/// <param name="OtherBuild">This program with the libraries of another commit, for the cases "release".</param>
internal sealed record Comparison(int Latency, string? OtherBuild)
{
    public string Network => Latency == 0 ? "" : $" Each round trip takes {Latency} ms longer.";

    public static Comparison Read(string[] arguments)
    {
        Dictionary<string, string> given = CommandLineOptions.Read(arguments);
        return new(
            int.Parse(given.GetValueOrDefault("latency", "0"), CultureInfo.InvariantCulture),
            given.GetValueOrDefault("other-build"));
    }

    public static bool IsRelease(string name) => name.StartsWith("release", StringComparison.Ordinal);

    public static double Median(IEnumerable<double> figures)
    {
        double[] ordered = [.. figures.Order()];
        return (ordered[ordered.Length / 2] + ordered[(ordered.Length - 1) / 2]) / 2;
    }

    /// <summary>Returns the path of the program that measures a case.</summary>
    public string ProgramOf(string name) => !IsRelease(name)
        ? typeof(Comparison).Assembly.Location
        : OtherBuild ?? throw new InvalidOperationException($"The case {name} needs a commit in the variable BESIDE.");
}
