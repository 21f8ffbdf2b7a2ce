using System.Security.Cryptography.X509Certificates;
using Catga.Raft.Hosting.Transport;

namespace Catga.Raft.Tests.Hosting.Fakes;

/// <summary>How a node of a test differs from the others.</summary>
internal sealed record PeerNodeSettings
{
    /// <summary>
    /// Only the lower node dials, also on a busy machine. Otherwise both may, and the nodes then meet twice.
    /// </summary>
    public static PeerNodeSettings Patient { get; } =
        new() { Adjust = options => options with { HeadStart = TimeSpan.FromHours(1) } };

    public string? Secret { get; init; } = PeerNode.Secret;

    /// <summary>Zero for any free port.</summary>
    public int Port { get; init; }

    public ulong Incarnation { get; init; } = 1;

    public long BornAt { get; init; } = 1_000_000;

    /// <summary>Makes the endpoint https.</summary>
    public X509Certificate2? Certificate { get; init; }

    public TimeProvider Clock { get; init; } = TimeProvider.System;

    public Func<RaftTransportOptions, RaftTransportOptions> Adjust { get; init; } = options => options;
}
