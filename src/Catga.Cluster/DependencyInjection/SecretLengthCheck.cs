using Catga.Cluster.Forwarding;
using Catga.Raft.Hosting;
using Catga.Startup;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Refuses secrets that are easy to guess. The embedded Raft rejects them before this check.</summary>
internal sealed class SecretLengthCheck(IOptions<RaftClusterConfiguration> cluster, IOptions<RaftHostOptions> host)
    : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        Check(report, nameof(RaftClusterConfiguration.Secret), cluster.Value.Secret ?? host.Value.Secret);
        Check(
            report,
            nameof(RaftClusterConfiguration.SecondarySecret),
            ClusterSecret.FindSecondary(cluster.Value, host.Value));
        return default;
    }

    private static void Check(StartupReport report, string setting, string? secret)
    {
        if (secret is { Length: < ClusterSecret.MinLength })
        {
            report.Add(
                WarningCode.ShortSecret,
                $"Cluster:{setting} has fewer than {ClusterSecret.MinLength} characters, and anyone who guesses it "
                + "can run commands on the leader. Use a long random string, such as from 'openssl rand -hex 32'.");
        }
    }
}
