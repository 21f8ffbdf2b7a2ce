using System.Globalization;
using Catga.Startup;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.Compatibility;

/// <summary>The defaults version that the application selected. Core code reads <c>CoreDefaults</c>.</summary>
internal sealed class SelectedDefaultsVersion(
    IOptions<CatgaOptions>? options = null, IConfiguration? configuration = null,
    OneCallServiceRegistration? setup = null)
    : IStartupCheck
{
    internal const int Newest = 2;
    private const string Setting = "Catga:Defaults";

    /// <summary>The version that the application specifies; null if it specifies none.</summary>
    internal int? Version { get; } =
        int.TryParse(configuration?[Setting], CultureInfo.InvariantCulture, out int version)
            ? version
            : options?.Value.Defaults;

    internal bool AreNew => Version >= 2;

    internal bool HasOneCall => setup is not null;

    /// <summary>Whether the application has version 2, or a setup call that introduced part of it.</summary>
    internal bool AreStrict => AreNew || HasOneCall;

    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (Version is < 1 or > Newest)
            report.Refuse($"{Setting} is {Version}; it must be 1 or {Newest}.");
        return default;
    }

    internal static object ForCore(IServiceProvider all) => all.GetRequiredService<SelectedDefaultsVersion>().ForCore();

    private CoreDefaults ForCore() => new(
        AreChosen: Version is not null,
        RefusesUnknownSettings: AreStrict,
        RefusesLateSuccesses: AreNew,
        KeepsStackTraces: AreNew,
        HasJitter: AreNew,
        ListsFailedEvents: AreNew,
        EventsGetTransactions: HasOneCall,
        EventsSkipDecorator: HasOneCall,
        TrustsEventAttributes: AreStrict,
        QueuesMarkedEvents: AreNew,
        RefusesChangedValues: AreStrict,
        RefusesDoubtfulContent: AreStrict,
        PrefersUtc: HasOneCall,
        ChecksDerivedTypes: AreNew,
        RefusesAmbiguousValues: AreStrict,
        RefusesUnreadableMembers: AreStrict,
        RefusesUnboundMembers: HasOneCall,
        KeepsEndpointProtection: AreNew || !HasOneCall,
        ReadsIdempotencyKey: AreNew,
        LeavesHealthToApplication: AreNew,
        RunsAloneWithoutServer: HasOneCall,
        TrustsExchangeNames: AreStrict,
        MayShareQueue: AreStrict,
        AlwaysSharesQueue: AreNew);
}
