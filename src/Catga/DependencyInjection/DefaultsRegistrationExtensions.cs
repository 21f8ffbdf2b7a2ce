using Catga.Compatibility;
using Microsoft.Extensions.DependencyInjection;

namespace Catga;

/// <summary>Methods that select Catga's defaults.</summary>
public static class DefaultsRegistrationExtensions
{
    /// <summary>
    /// Selects the safest setup of a release. A level selects the recommended defaults, makes the warnings about lost
    /// data and skipped checks errors, and turns on the options that every new application should have.
    /// </summary>
    /// <remarks>
    /// A level only presets public options, so the order of calls does not matter. Options that you set in code or in
    /// the configuration override it, as does <see cref="CatgaOptions.NoWarn"/>. A released level never changes.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <param name="level">The level, which is 1 in this release.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentOutOfRangeException">This Catga release does not have the level.</exception>
    public static IServiceCollection WithSafetyLevel(this IServiceCollection services, int level)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentOutOfRangeException.ThrowIfLessThan(level, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(level, SafetyLevel.Newest);
        new SafetyLevel(level).AddTo(services);
        return services;
    }

    /// <summary>
    /// Selects the defaults that the guides describe. These are the version 2 defaults in every release.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection WithRecommendedDefaults(this IServiceCollection services) =>
        services.UseDefaults(2);

    /// <summary>
    /// Sets <see cref="CatgaOptions.Defaults"/>. The <c>Catga:Defaults</c> setting overrides this value, as does any
    /// option that you set explicitly.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <param name="version">1 or 2.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentOutOfRangeException">This Catga release does not support the version.</exception>
    public static IServiceCollection UseDefaults(this IServiceCollection services, int version)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(version, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(version, SelectedDefaultsVersion.Newest);
        return services.Configure<CatgaOptions>(options => options.Defaults = version);
    }
}
