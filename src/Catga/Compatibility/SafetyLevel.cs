using Catga.Settings;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.Compatibility;

/// <summary>Presets the public options of a safety level. No other code knows the level.</summary>
/// <remarks>Never change a released level. Add the next one instead.</remarks>
internal static class SafetyLevel
{
    internal const int Newest = 1;

    private static readonly (int Level, SettingPreset Preset)[] Settings =
    [
        (1, new("Catga:Database:InspectsAllContexts", false)),
        (1, new("Catga:Http:CopiesAttributesToStatus", false)),
        (1, new("Catga:Http:UnwrapsBackgroundResults", true)),
        (1, new("Catga:Http:ValidatesBeforeEnqueue", true)),
        (1, new("Catga:Jobs:RefusesIdsOfFailedRuns", true)),
        (1, new("Catga:Messages:RefusesIncompleteMessages", true)),
        (1, new("Catga:Store:MaxTurnDuration", TimeSpan.FromMilliseconds(100))),
        (1, new("Cluster:Tasks:EndsFencedClaims", true)),
    ];

    internal static void AddTo(IServiceCollection services, int level)
    {
        foreach ((_, SettingPreset preset) in Settings.Where(each => each.Level <= level))
            services.AddSingleton(preset);

        // The options of the application are applied later, so they override these.
        services.AddOptions().Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<CatgaOptions>>(
            new ConfigureOptions<CatgaOptions>(options => Preset(options, level))));
    }

    private static void Preset(CatgaOptions options, int level)
    {
        options.Defaults = 2;
        foreach (string code in WarningFilter.FindMarked<ErrorFromLevelAttribute>(error => error.Level <= level)
            .Select(WarningFilter.NameOf).Except(options.WarningsAsErrors, StringComparer.Ordinal).ToArray())
        {
            options.WarningsAsErrors.Add(code);
        }
    }
}
