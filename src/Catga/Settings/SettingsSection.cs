using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.Settings;

/// <summary>A section of the configuration whose settings are the properties of a class of options.</summary>
/// <param name="path">The path of the section, such as <c>Catga:Jobs</c>.</param>
/// <param name="type">The options class. Properties that cannot be parsed, such as delegates, are skipped.</param>
internal sealed class SettingsSection(
    string path, [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] Type type)
{
    /// <summary>The parent of all other sections, except <c>Cluster</c>.</summary>
    internal const string Root = "Catga";

    internal string Path => path;

    /// <summary>The only properties that are settings; null for all of them.</summary>
    internal string[]? Only { get; init; }

    /// <summary>Whether the section also contains the settings of other options, which check its names.</summary>
    internal bool IsShared { get; init; }

    /// <summary>The path without <see cref="Root"/>; null for the sections of the cluster.</summary>
    internal string? TopPath =>
        path.StartsWith(Root + ":", StringComparison.Ordinal) ? path[(Root.Length + 1)..] : null;

    internal IEnumerable<PropertyInfo> Properties => type.GetProperties().Where(property =>
        SettingsReader.CanRead(property.PropertyType) && Only?.Contains(property.Name) != false);

    /// <summary>Lets the configuration set all properties of a class of options.</summary>
    internal static void AddTo<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] TOptions>(
        IServiceCollection services, string name)
        where TOptions : class =>
        new SettingsSection($"{Root}:{name}", typeof(TOptions)).AddTo<TOptions>(services);

    /// <summary>Registers the section once. Its values override those set in code.</summary>
    /// <param name="services">The services.</param>
    /// <param name="select">Returns the part of the options that the section describes; null for all of them.</param>
    internal void AddTo<TOptions>(IServiceCollection services, Func<TOptions, object>? select = null)
        where TOptions : class
    {
        if (services.Any(service => service.ServiceType == typeof(SettingsSection)
            && ((SettingsSection)service.ImplementationInstance!).Path == path))
        {
            return;
        }

        services.AddSingleton(this);
        services.AddSingleton<IPostConfigureOptions<TOptions>>(provider =>
            new SettingsOptionsSetup<TOptions>(this, provider, select ?? (static options => options)));
    }

    /// <summary>Reads the settings of a section. A value that cannot be read changes nothing.</summary>
    /// <param name="section">The configuration at <see cref="Path"/>.</param>
    /// <param name="options">Gets the values; null if they are only checked.</param>
    /// <returns>The reader, which contains the errors.</returns>
    internal SettingsReader Read(IConfigurationSection section, object? options)
    {
        SettingsReader reader = new(section);
        foreach (PropertyInfo property in Properties)
        {
            if (reader.Value(property.Name, property.PropertyType) is not { } value || options is null)
                continue;

            if (value is not Dictionary<string, int> entries)
            {
                property.SetValue(options, value);
                continue;
            }

            foreach ((string key, int number) in entries)
                ((IDictionary<string, int>)property.GetValue(options)!)[key] = number;
        }

        if (!IsShared)
            reader.CheckNames();

        return reader;
    }
}
