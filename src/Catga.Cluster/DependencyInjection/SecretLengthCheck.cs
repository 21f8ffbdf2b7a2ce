using Catga.Cluster.Forwarding;
using Catga.Raft.Hosting;
using Catga.Startup;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Warns about secrets that are easy to guess. The embedded Raft rejects them before this check.</summary>
internal sealed class SecretLengthCheck(IOptions<RaftClusterConfiguration> cluster, IOptions<RaftHostOptions> host)
    : IStartupCheck
{
    private const string OptIn = $"Cluster:{nameof(RaftClusterConfiguration.AcceptsShortSecondarySecret)}";

    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if ((cluster.Value.Secret ?? host.Value.Secret) is { Length: < ClusterSecret.MinLength })
        {
            report.Add(
                WarningCode.ShortSecret,
                $"Cluster:Secret has fewer than {ClusterSecret.MinLength} characters, and anyone who guesses it can "
                + "run commands on the leader. Change it to a long random string. To avoid an outage, use "
                + $"Cluster:SecondarySecret, and set {OptIn} while that setting contains the short secret.");
        }

        if (ClusterSecret.FindSecondary(cluster.Value, host.Value) is { Length: < ClusterSecret.MinLength })
        {
            report.Add(
                WarningCode.ShortSecondarySecret,
                $"Cluster:SecondarySecret has fewer than {ClusterSecret.MinLength} characters, "
                + (cluster.Value.AcceptsShortSecondarySecret
                    ? $"and this node accepts it because of {OptIn}. Remove both when no node uses that secret."
                    : $"so this node ignores it. Remove it, or set {OptIn} while other nodes use that secret."));
        }

        return default;
    }
}
