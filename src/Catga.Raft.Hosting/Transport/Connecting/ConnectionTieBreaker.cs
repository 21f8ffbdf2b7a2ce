using Catga.Raft.Hosting.Formation;

namespace Catga.Raft.Hosting.Transport;

/// <summary>Decides which of two nodes opens the connection, and which one stays if there are two.</summary>
/// <remarks>
/// <para>
/// The node with the lower endpoint connects, and tries again after failures. The other one waits first, and connects
/// only if there is still no connection: the lower node may not know it, for example when it has just been added.
/// </para>
/// <para>
/// A second connection replaces the first if its peer has a newer incarnation, if the first one is silent, or if the
/// same side has opened both, because that side must have lost the first one. Otherwise, the connection that the lower
/// node has opened stays. A connection of an older incarnation never replaces one of a newer.
/// </para>
/// </remarks>
internal static class ConnectionTieBreaker
{
    public static bool IsLower(Uri one, Uri other) =>
        string.CompareOrdinal(EndpointName.Text(one), EndpointName.Text(other)) < 0;

    /// <summary>Returns how long a node waits before it connects.</summary>
    public static TimeSpan HeadStart(Uri own, Uri peer, TimeSpan headStart) =>
        IsLower(own, peer) ? TimeSpan.Zero : headStart;

    /// <summary>Returns true if a new connection replaces the open one between the same two nodes.</summary>
    public static bool Replaces(Uri own, in ConnectionTieBreakCandidate open, in ConnectionTieBreakCandidate candidate)
    {
        if (open.Member != candidate.Member)
            return candidate.BornAt >= open.BornAt;
        if (open.IsSilent || open.IsDialledHere == candidate.IsDialledHere)
            return true;
        return candidate.IsDialledHere == IsLower(own, candidate.Endpoint);
    }
}

/// <summary>The properties that decide which of two connections stays.</summary>
internal readonly record struct ConnectionTieBreakCandidate(
    MemberId Member, Uri Endpoint, long BornAt, bool IsDialledHere, bool IsSilent);
