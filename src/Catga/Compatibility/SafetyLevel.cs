using System.Diagnostics.CodeAnalysis;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.Compatibility;

/// <summary>Presets the public options of a safety level. No other code knows the level.</summary>
/// <remarks>Never change a released level. Add the next one instead.</remarks>
internal sealed class SafetyLevel(int level)
{
    internal const int Newest = 1;

    // Most of these classes are in packages that depend on this one.
    private static readonly (int Level, string Options, string Property, object Value)[] Presets =
    [
        (1, "Catga.CatgaOptions", "Defaults", 2),
        (1, "Catga.AspNetCore.CatgaHttpOptions", "CopiesAttributesToStatus", false),
        (1, "Catga.AspNetCore.CatgaHttpOptions", "UnwrapsBackgroundResults", true),
        (1, "Catga.AspNetCore.CatgaHttpOptions", "ValidatesBeforeEnqueue", true),
        (1, "Catga.Cluster.KeyedTaskOptions", "EndsFencedClaims", true),
        (1, "Catga.EntityFrameworkCore.EntityFrameworkOptions", "InspectsAllContexts", false),
        (1, "Catga.Jobs.JobOptions", "HoldsQueuesDuringStop", true),
        (1, "Catga.Jobs.JobOptions", "RefusesIdsOfFailedRuns", true),
        (1, "Catga.Messaging.MessageSerializerOptions", "RefusesIncompleteMessages", true),
        (1, "Catga.Store.StoreOptions", "MaxTurnDuration", TimeSpan.FromMilliseconds(100)),
    ];

    // The options of the application are applied later, so they override the level.
    internal void AddTo(IServiceCollection services) => services.AddOptions().AddSingleton(this)
        .Insert(0, ServiceDescriptor.Singleton(typeof(IConfigureOptions<>), typeof(OptionsSetup<>)));

    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicProperties, typeof(CatgaOptions))]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "SettingsSection keeps the other properties.")]
    private void Apply(object options)
    {
        Type type = options.GetType();
        foreach (var preset in Presets.Where(each => each.Level <= level && each.Options == type.FullName))
            type.GetProperty(preset.Property)?.SetValue(options, preset.Value);
        if (options is not CatgaOptions { WarningsAsErrors: var errors })
            return;

        foreach (string code in WarningFilter.FindMarked<ErrorFromLevelAttribute>(error => error.Level <= level)
            .Select(WarningFilter.NameOf).Except(errors, StringComparer.Ordinal).ToArray())
        {
            errors.Add(code);
        }
    }

    private sealed class OptionsSetup<TOptions>(SafetyLevel level) : IConfigureOptions<TOptions>
        where TOptions : class
    {
        public void Configure(TOptions options) => level.Apply(options);
    }
}
