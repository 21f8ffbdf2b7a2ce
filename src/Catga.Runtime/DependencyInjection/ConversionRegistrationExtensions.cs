using System.Text.Json.Nodes;
using Catga.Messaging;
using Microsoft.Extensions.DependencyInjection;

namespace Catga;

/// <summary>Registers conversions for the values that other releases of the application have written.</summary>
public static class ConversionRegistrationExtensions
{
    /// <summary>Converts the JSON of a type whenever this release cannot read it as it is.</summary>
    /// <remarks>
    /// The conversion applies to commands, events, responses and the values of the replicated store, also where the
    /// type is a member of another one. It can get JSON of any release, so change a member only if it is present.
    /// Several conversions of a type run in the order of their registration.
    /// </remarks>
    /// <typeparam name="T">The type that reads the JSON.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="convert">
    /// Changes the JSON. Remove a member to declare that its value is no longer needed. Enums appear as their names.
    /// </param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddConversion<T>(this IServiceCollection services, Action<JsonObject> convert)
    {
        ArgumentNullException.ThrowIfNull(convert);
        return services.Configure<MessageSerializerOptions>(
            options => options.Conversions[typeof(T)] = options.Conversions.GetValueOrDefault(typeof(T)) + convert);
    }
}
