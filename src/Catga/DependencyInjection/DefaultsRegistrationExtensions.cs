using Catga.Compatibility;
using Microsoft.Extensions.DependencyInjection;

namespace Catga;

/// <summary>Methods that select Catga's defaults.</summary>
public static class DefaultsRegistrationExtensions
{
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
