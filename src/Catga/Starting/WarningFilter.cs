using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Starting;

/// <summary>Omits the warnings whose codes the application lists in <c>Catga:NoWarn</c>.</summary>
internal sealed class WarningFilter(IServiceProvider services)
{
    private readonly HashSet<string> _suppressed = new(Read(services), StringComparer.OrdinalIgnoreCase);

    /// <summary>The listed codes that this release does not have.</summary>
    internal string[] FindUnknown() => _suppressed.Count == 0
        ? []
        : [.. _suppressed.Except(Enum.GetValues<WarningCode>().Select(NameOf), StringComparer.OrdinalIgnoreCase)];

    /// <summary>Puts the code in front of a message.</summary>
    internal static string Format(WarningCode code, string text) => $"{NameOf(code)}: {text}";

    /// <summary>Whether to log a warning. Check this before you log one that has its own event ID.</summary>
    internal bool Allows(WarningCode code) => !_suppressed.Contains(NameOf(code));

    /// <summary>Logs a warning as event 1401, unless it is suppressed.</summary>
    internal void Warn(ILogger logger, WarningCode code, string text)
    {
        if (Allows(code))
            StartLog.Problem(logger, Format(code, text));
    }

    private static string NameOf(WarningCode code) => $"CATGA{code:D}";

    // An environment variable can give the setting a value while a file gives it an array, so both count.
    private static string[] Read(IServiceProvider services)
    {
        IConfigurationSection? setting = services.GetService<IConfiguration>()?.GetSection("Catga:NoWarn");
        string?[] lists =
        [
            setting?.Value,
            .. setting?.GetChildren().Select(item => item.Value) ?? [],
            .. services.GetService<IOptions<CatgaOptions>>()?.Value.NoWarn ?? [],
        ];
        return string.Join(';', lists)
            .Split([';', ','], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
    }
}
