using Catga.Compatibility;
using Microsoft.Extensions.DependencyInjection;

namespace Catga;

/// <summary>Chooses the defaults of Catga.</summary>
public static class DefaultsRegistrationExtensions
{
    /// <summary>Chooses the defaults that the guides describe. They are those of version 2 in each release.</summary>
    /// <param name="services">The services.</param>
    /// <returns>The same services.</returns>
    public static IServiceCollection WithRecommendedDefaults(this IServiceCollection services) =>
        services.UseDefaults(2);

    /// <summary>
    /// Sets <see cref="CatgaOptions.Defaults"/>. The setting <c>Catga:Defaults</c> replaces this value, and so does
    /// each option that you set yourself.
    /// </summary>
    /// <param name="services">The services.</param>
    /// <param name="version">1 or 2.</param>
    /// <returns>The same services.</returns>
    /// <exception cref="ArgumentOutOfRangeException">This release of Catga has no such version.</exception>
    public static IServiceCollection UseDefaults(this IServiceCollection services, int version)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(version, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(version, ChosenDefaults.Newest);
        return services.Configure<CatgaOptions>(options => options.Defaults = version);
    }
}
