using System.Reflection;
using Catga.Startup;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Catga.Settings;

/// <summary>Applies the values of a configuration section to options, overriding those set in code.</summary>
internal sealed class SettingsOptionsSetup<TOptions>(
    SettingsSection section, IServiceProvider services, Func<TOptions, object> select) : IPostConfigureOptions<TOptions>
    where TOptions : class
{
    private bool _hasWarned;

    public void PostConfigure(string? name, TOptions options)
    {
        if (services.GetService<IConfiguration>() is not { } configuration)
            return;

        object part = select(options);
        Dictionary<PropertyInfo, object?> ofCode =
            section.Properties.ToDictionary(one => one, one => one.GetValue(part));
        if (section.IsAlsoAtTop)
            section.Read(configuration.GetSection(section.TopPath!), part);
        section.Read(configuration.GetSection(section.Path), part);
        if (!section.IsAlsoAtTop || services.GetService<CoreDefaults>()?.RefusesUnknownSettings == true)
            return;

        // A section without the Catga prefix can belong to an application that predates these settings.
        bool isValid =
            services.GetServices<IValidateOptions<TOptions>>().All(one => !one.Validate(name, options).Failed);
        foreach ((PropertyInfo property, object? before) in ofCode)
        {
            string setting = $"{section.Path}:{property.Name}";
            if (Equals(property.GetValue(part), before) || configuration[setting] is not null)
                continue;

            if (!isValid)
            {
                property.SetValue(part, before);
                Warn(
                    WarningCode.TopLevelSettingIgnored,
                    $"Catga ignores {section.TopPath}:{property.Name}, because that section has values that are out of "
                    + $"range. If the setting is intended for Catga, rename it to {setting}.");
            }
            else
            {
                Warn(
                    WarningCode.TopLevelSettingUsed,
                    $"Catga uses {section.TopPath}:{property.Name} as its own setting, instead of the value {before}. "
                    + $"Set {setting} to the value that is intended for Catga.");
            }
        }

        _hasWarned = true;
    }

    private void Warn(WarningCode code, string text)
    {
        if (!_hasWarned)
        {
            new WarningFilter(services).Warn(
                services.GetService<ILogger<StartupCheckRunner>>() ?? NullLogger<StartupCheckRunner>.Instance,
                code, text);
        }
    }
}
