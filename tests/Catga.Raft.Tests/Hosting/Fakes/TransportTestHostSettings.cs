using System.Security.Cryptography.X509Certificates;
using Catga.Raft.Hosting.Transport;

namespace Catga.Raft.Tests.Hosting.Fakes;

/// <summary>The settings of one test node.</summary>
internal sealed record TransportTestHostSettings
{
    /// <summary>
    /// Only the node with the lower endpoint connects, even on a busy machine. Otherwise, both may, and the nodes then
    /// connect twice.
    /// </summary>
    public static TransportTestHostSettings Patient { get; } =
        new() { Adjust = options => options with { HeadStart = TimeSpan.FromHours(1) } };

    public string? Secret { get; init; } = TransportTestHost.Secret;

    /// <summary>Zero for any free port.</summary>
    public int Port { get; init; }

    public ulong Incarnation { get; init; } = 1;

    public long BornAt { get; init; } = 1_000_000;

    /// <summary>Makes the endpoint https.</summary>
    public X509Certificate2? Certificate { get; init; }

    public TimeProvider Clock { get; init; } = TimeProvider.System;

    public Func<RaftTransportOptions, RaftTransportOptions> Adjust { get; init; } = options => options;
}
