using Catga.Raft.Hosting.Format;
using Catga.Raft.Hosting.Formation;

namespace Catga.Raft.Hosting.Transport;

internal sealed record RaftTransportOptions
{
    /// <summary>The path of the HTTP endpoint.</summary>
    public const string Path = "/.catga/raft";

    /// <summary>The protocol name in the upgrade request.</summary>
    public const string Protocol = "catga-raft";

    public required Uri LocalEndpoint { get; init; }

    /// <summary>True if there is no HTTP endpoint for other nodes.</summary>
    public bool IsAlone { get; init; }

    /// <summary>The secret of the cluster; null only if certificates identify the nodes.</summary>
    public string? Secret { get; init; }

    public string? SecondarySecret { get; init; }

    public PeerTlsOptions Tls { get; init; } = new();

    public int MaxCommandBytes { get; init; } = 1024 * 1024;

    /// <summary>
    /// The maximum size of all messages that wait for one peer, in bytes. More messages are dropped, and the Raft
    /// algorithm sends them again.
    /// </summary>
    public int MaxQueuedBytes { get; init; } = 8 * 1024 * 1024;

    /// <summary>The maximum number of messages that wait for one peer.</summary>
    public int MaxQueuedMessages { get; init; } = 16 * 1024;

    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(1);

    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan FirstBackOff { get; init; } = TimeSpan.FromMilliseconds(20);

    public TimeSpan MaxBackOff { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>The backoff after a failed authentication.</summary>
    public TimeSpan AuthenticationBackOff { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long the node with the higher endpoint waits. See <see cref="ConnectionTieBreaker"/>.</summary>
    public TimeSpan HeadStart { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How often a node sends its time to each peer, which also shows that it is alive.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The time without any message after which a connection counts as broken.</summary>
    public TimeSpan SilenceLimit { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The idle time after which pings use <see cref="HeartbeatConnections"/>; null to disable them.</summary>
    public TimeSpan? HeartbeatFallbackAfter { get; init; }

    /// <summary>The time limit for sending the remaining messages when a connection is closed.</summary>
    public TimeSpan ClosingTimeout { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The number of failed authentications that an address can make at once.</summary>
    public int FailedAuthenticationBurst { get; init; } = 20;

    /// <summary>The supported protocol versions. Tests set others.</summary>
    public (byte Oldest, byte Newest) Versions { get; init; } = (2, 2);

    public int MaxFrameBytes => MaxCommandBytes + WireLimits.OverheadBytes;

    public static RaftTransportOptions From(RaftHostOptions options) => new()
    {
        IsAlone = options.IsAlone,
        LocalEndpoint = EndpointName.Normalise(options.LocalEndpoint
            ?? throw new ArgumentException("A node without a LocalEndpoint cannot be reached.", nameof(options))),
        Secret = options.Secret,
        SecondarySecret = options.SecondarySecret,
        Tls = options.Tls,
        HeartbeatFallbackAfter = options.HeartbeatInterval * 1.5,
        MaxCommandBytes = options.MaxCommandBytes,
        MaxQueuedBytes = (int)Math.Min(int.MaxValue, Math.Max(8L * 1024 * 1024, 2L * options.MaxCommandBytes)),
    };
}
