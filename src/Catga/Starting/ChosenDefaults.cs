using System.Globalization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Catga.Starting;

/// <summary>Says which defaults the program has chosen. Every change of released behavior asks here.</summary>
internal sealed class ChosenDefaults(
    IOptions<CatgaOptions>? options = null, IConfiguration? configuration = null, ServiceSetup? setup = null)
{
    internal const int Newest = 2;
    internal const string Setting = "Catga:Defaults";

    /// <summary>The version that the program names; null if it names none.</summary>
    internal int? Version { get; } =
        int.TryParse(configuration?[Setting], CultureInfo.InvariantCulture, out int version)
            ? version
            : options?.Value.Defaults;

    /// <summary>Whether the program has asked for the defaults of version 2.</summary>
    internal bool AreNew => Version >= 2;

    /// <summary>
    /// Whether Catga may refuse what it only suspects to be a mistake. That is so with the new defaults, and in a
    /// service that one call has set up, because these calls were released with such refusals.
    /// </summary>
    internal bool AreStrict => AreNew || setup is not null;
}
