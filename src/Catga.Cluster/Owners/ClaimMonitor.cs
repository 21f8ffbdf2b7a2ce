using Catga.Cluster.Engines;
using Catga.Cluster.Telemetry;
using Catga.Raft.Hosting.Transport;
using Catga.Startup;

namespace Catga.Cluster.Owners;

/// <summary>Counts the claims that end, and warns of problems with claims.</summary>
internal sealed class ClaimMonitor(
    IClusterEngine engine,
    IOptions<KeyedTaskOptions> options,
    IServiceProvider services,
    TimeProvider clock,
    ILogger<KeyClaim> logger)
{
    private const int ReplacementThreshold = 5;

    private readonly ReplacementCounter _replacements = new(options.Value.MaxKeys, clock);
    private readonly WarningFilter _warnings = new(services);
    private readonly LogThrottle _logThrottle = new(clock);

    public void RecordEnd(string name, string key, KeyClaimEndReason reason)
    {
        ClusterInstruments.CountClaimEnd(engine.Status.NodeId, name, reason);
        if (reason == KeyClaimEndReason.Replaced
            && _replacements.CountReplacement((name, key)) == ReplacementThreshold)
        {
            Warn(
                WarningCode.ClaimsReplaceEachOther,
                name,
                $"The claim on the key '{LogSafeText.Escape(key)}' of {name} was replaced {ReplacementThreshold} times "
                + "within a minute on this node. Two connections probably use that key, and possibly others. Give each "
                + "device its own key, and do not let it reconnect when KeyClaim.EndReason is Replaced.");
        }
    }

    public void WarnOfLimit() => Warn(
        WarningCode.ClaimLimitReached,
        name: "",
        $"This node refuses new claims, because it has reached Cluster:Tasks:MaxKeys ({options.Value.MaxKeys}). Raise "
        + "the limit, or add nodes. AddKeyClaimsHealthCheck() reports this state to a load balancer.");

    public void WarnOfClaimsOnDrainedNode() => Warn(
        WarningCode.DrainedNodeKeepsClaims,
        name: "",
        "This node is drained, but it keeps its claims and accepts new ones. To move their connections to other nodes, "
        + "set Cluster:Tasks:ClaimDrainRate.");

    private void Warn(WarningCode code, string name, string text)
    {
        if (_logThrottle.ShouldLog($"{code}/{name}", reason: ""))
            _warnings.Warn(logger, code, text);
    }
}
