using Catga.Starting;

namespace Catga.Cluster.Database;

/// <summary>The call with which the application has said where the leases are.</summary>
/// <param name="Call">The name of the method.</param>
/// <param name="IsStrict">Whether a second call is refused. With released calls, the first one counts.</param>
internal sealed record LeaseStoreChoice(string Call, bool IsStrict = false);

/// <summary>Finds calls and options of the election that have no effect.</summary>
internal sealed class LeaseEngineCheck(
    IEnumerable<LeaseStoreChoice> choices, IOptions<DatabaseEngineOptions> options) : IStartCheck
{
    public ValueTask CheckAsync(StartReport report, CancellationToken cancellationToken)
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
