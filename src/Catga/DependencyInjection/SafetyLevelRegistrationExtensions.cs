using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga;

/// <summary>Turns advice into errors.</summary>
public static class SafetyLevelRegistrationExtensions
{
    /// <summary>
    /// Adds the warnings about checks that may be missing to <see cref="CatgaOptions.WarningsAsErrors"/>. They are not
    /// errors by default, because a correct program can cause them. The warning reference lists the codes.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <param name="level">The level, which is 1.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The level is not 1.</exception>
    public static IServiceCollection WithSafetyLevel(this IServiceCollection services, int level)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentOutOfRangeException.ThrowIfNotEqual(level, 1);

        // The options of the application are applied later, so they can remove a code.
        services.AddOptions().Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<CatgaOptions>>(
            new ConfigureOptions<CatgaOptions>(static options =>
            {
                foreach (string code in WarningFilter.FindMarked<ErrorAtSafetyLevelAttribute>()
                    .Select(WarningFilter.NameOf).Except(options.WarningsAsErrors, StringComparer.Ordinal).ToArray())
                {
                    options.WarningsAsErrors.Add(code);
                }
            })));
        return services;
    }
}
