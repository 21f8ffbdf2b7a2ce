using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Security;

namespace Catga.Cluster.Forwarding;

/// <summary>The secret with which nodes prove that they belong to the cluster.</summary>
internal sealed class ClusterSecret(IOptions<RaftClusterConfiguration> cluster, IOptions<RaftHostOptions> host)
{
    public const int MinLength = RaftHostOptionsValidator.MinSecretLength;

    /// <summary>
    /// The configured secret, or else the one that all nodes of the same user on this machine share; null when the
    /// nodes use certificates instead.
    /// </summary>
    public string? Value { get; } =
        cluster.Value.Secret ?? host.Value.Secret ?? DefaultSecret.Find(cluster.Value.LocalAddress, host.Value.Tls);

    /// <summary>Another secret that callers may use while the secret is rotated; null if there is none.</summary>
    public string? Secondary { get; } = FindSecondary(cluster.Value, host.Value);

    /// <summary>Returns the configured secondary secret; null if there is none.</summary>
    public static string? FindSecondary(RaftClusterConfiguration cluster, RaftHostOptions host) =>
        (cluster.SecondarySecret ?? host.SecondarySecret) is var text && !string.IsNullOrWhiteSpace(text) ? text : null;
}
