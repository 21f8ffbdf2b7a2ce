using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.Settings;

/// <summary>Applies the values of a configuration section to options, overriding those set in code.</summary>
internal sealed class SettingsOptionsSetup<TOptions>(
    SettingsSection section, IServiceProvider services, Func<TOptions, object> select) : IPostConfigureOptions<TOptions>
    where TOptions : class
{
    public void PostConfigure(string? name, TOptions options)
    {
        if (services.GetService<IConfiguration>() is { } configuration)
            section.Read(configuration.GetSection(section.Path), select(options));
    }
}
