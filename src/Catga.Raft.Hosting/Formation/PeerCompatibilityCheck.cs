using System.Collections.ObjectModel;

namespace Catga.Raft.Hosting.Formation;

/// <summary>Decides whether two nodes can connect. Both nodes come to the same result.</summary>
internal static class PeerCompatibilityCheck
{
    /// <summary>Returns null if the nodes can connect; otherwise a message that describes the mismatch.</summary>
    public static string? Of(PeerHello self, PeerHello peer) =>
        CompareNames(self, peer) ?? CompareClusters(self, peer) ?? CompareLevels(self, peer);

    private static string? CompareNames(PeerHello self, PeerHello peer)
    {
        if (self.Self == peer.Self && self.Endpoint == peer.Endpoint)
            return $"This node, {self.Self.Node} at {self.Endpoint}, has connected to itself.";
        if (self.Self.Node == peer.Self.Node)
            return $"The nodes at {self.Endpoint} and {peer.Endpoint} have the same name, {self.Self.Node}.";
        return self.Endpoint == peer.Endpoint
            ? $"The nodes {self.Self.Node} and {peer.Self.Node} have the same endpoint, {self.Endpoint}."
            : null;
    }

    private static string? CompareClusters(PeerHello self, PeerHello peer)
    {
        if (self.Founding is { } own && peer.Founding is { } other)
        {
            return own.Id == other.Id
                ? null
                : $"{self.Self.Node} belongs to the cluster {Describe(own)}, {peer.Self.Node} to {Describe(other)}.";
        }

        // The lists of members are only used to form a cluster, so they are compared only if neither node has one.
        if (self.Founding is not null || peer.Founding is not null || self.JoinsExisting || peer.JoinsExisting)
            return null;
        return self.Bootstrap.SequenceEqual(peer.Bootstrap)
            ? null
            : $"{self.Self.Node} is configured with the members {List(self)}; {peer.Self.Node} with {List(peer)}.";
    }

    private static string? CompareLevels(PeerHello self, PeerHello peer) => TooOld(self, peer) ?? TooOld(peer, self);

    private static string? TooOld(PeerHello one, PeerHello other) =>
        one.SupportedFeatureLevel < other.CommittedFeatureLevel
            ? $"{one.Self.Node} supports feature levels up to {one.SupportedFeatureLevel}, but the cluster of "
                + $"{other.Self.Node} uses level {other.CommittedFeatureLevel}: {one.Self.Node} needs a newer version."
            : null;

    private static string List(PeerHello hello) => string.Join(", ", hello.Bootstrap.Select(EndpointName.Text));

    private static string Describe(Founding founding) =>
        founding.Former is { } former ? $"{founding.Id} (formed from {former})" : founding.Id.ToString();
}

/// <summary>The self-description that a node sends when a connection opens. All of it is authenticated.</summary>
internal sealed record PeerHello
{
    /// <summary>The node and its incarnation.</summary>
    public required MemberId Self { get; init; }

    /// <summary>The endpoint of the node, in standard form.</summary>
    public required Uri Endpoint { get; init; }

    /// <summary>The configured members of the first cluster, including the node itself, in a fixed order.</summary>
    public required IReadOnlyList<Uri> Bootstrap { get; init; }

    /// <summary>How the node's cluster was started; null if it has none.</summary>
    public required Founding? Founding { get; init; }

    /// <summary>True if the node waits until a leader adds it, and never starts a cluster.</summary>
    public required bool JoinsExisting { get; init; }

    /// <summary>True if the leader should add the node. False once it has been a member since startup.</summary>
    public bool AsksToJoin { get; init; }

    /// <summary>True if the node votes but never leads.</summary>
    public bool IsStandby { get; init; }

    /// <summary>True if the node never votes.</summary>
    public bool IsObserver { get; init; }

    /// <summary>See <see cref="RaftHostOptions.Metadata"/>.</summary>
    public IReadOnlyDictionary<string, string> Metadata { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>
    /// The time when the incarnation was created, in microseconds since 1970. The log of a new cluster starts at the
    /// latest of these numbers.
    /// </summary>
    public required long BornAt { get; init; }

    /// <summary>The highest feature level that this version of the software supports.</summary>
    public required int SupportedFeatureLevel { get; init; }

    /// <summary>The committed feature level of the node's cluster; zero if it has none.</summary>
    public required int CommittedFeatureLevel { get; init; }
}
