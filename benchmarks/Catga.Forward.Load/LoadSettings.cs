using System.Globalization;
using Catga.Forward.Load.Loads;
using Shared;

namespace Catga.Forward.Load;

/// <summary>The command-line options.</summary>
/// <param name="Seconds">How long each load is measured. Default: 3.</param>
/// <param name="WarmUp">Seconds of each target before measuring, so that the JIT can finish. Default: 15.</param>
/// <param name="Rounds">The number of rounds. The table shows the medians. Default: 5.</param>
/// <param name="InFlight">The loads. Default: 1 and 64 requests in flight.</param>
/// <param name="Targets">The targets besides the JSON POST. Default: all.</param>
/// <param name="OtherBuild">This program, built with other libraries, whose cluster is measured too.</param>
internal sealed record LoadSettings(
    double Seconds, double WarmUp, int Rounds, IReadOnlyList<int> InFlight, string[] Targets, string? OtherBuild)
{
    public static LoadSettings Read(string[] arguments)
    {
        Dictionary<string, string> given = CommandLineOptions.Read(arguments);
        return new LoadSettings(
            double.Parse(given.GetValueOrDefault("seconds", "3"), CultureInfo.InvariantCulture),
            double.Parse(given.GetValueOrDefault("warm-up", "15"), CultureInfo.InvariantCulture),
            int.Parse(given.GetValueOrDefault("rounds", "5"), CultureInfo.InvariantCulture),
            [.. given.GetValueOrDefault("in-flight", "1,64").Split(',').Select(int.Parse)],
            [LoadTargets.Typed, .. given.GetValueOrDefault("targets")?.Split(',') ?? LoadTargets.All],
            given.GetValueOrDefault("other-build"));
    }
}
