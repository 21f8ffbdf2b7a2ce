using Catga.Startup;

namespace Catga.Cluster.Database;

/// <summary>Records the registration call that chose the lease store.</summary>
/// <param name="Call">The name of the method.</param>
/// <param name="IsStrict">Whether a second call throws. For calls of earlier releases, the first one wins.</param>
internal sealed record LeaseStoreChoice(string Call, bool IsStrict = false);

/// <summary>Warns about leader election calls and options that have no effect.</summary>
internal sealed class IgnoredElectionSettingsCheck(
    IEnumerable<LeaseStoreChoice> choices, IOptions<DatabaseEngineOptions> options) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        string[] calls = [.. choices.Select(choice => choice.Call).Distinct(StringComparer.Ordinal)];
        if (calls is [var first, var second, ..])
        {
            report.Warn(
                WarningCode.TwoEngines,
                $"The application calls {first} and {second}, but only one engine can elect the leader. Remove one "
                + "call.");
        }

        if (options.Value.QuickTakeover && calls[0] != nameof(DatabaseEngineRegistrationExtensions.AddDatabaseEngine))
        {
            report.Warn(
                WarningCode.QuickTakeoverIgnored,
                $"Cluster:QuickTakeover has no effect with {calls[0]}. It requires PostgreSQL or MariaDB.");
        }

        return default;
    }
}
