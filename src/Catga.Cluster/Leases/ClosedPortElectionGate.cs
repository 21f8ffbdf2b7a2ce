namespace Catga.Cluster.Leases;

/// <summary>Keeps a node from leading while its port is closed, because no command could reach it.</summary>
internal static class ClosedPortElectionGate
{
    /// <summary>Whether a starting node should leave a free lease to another node whose port is open.</summary>
    /// <remarks>If there is no such node, this one leads, because its startup may be waiting for a leader.</remarks>
    public static async Task<bool> IsDueAsync(
        NodeDescription self,
        LeaseRecord? lease,
        IEnumerable<NodeDescription> others,
        TimeProvider clock,
        CancellationToken cancellationToken)
    {
        // No other node may take a lease that was handed over to this one.
        if (lease is { IsHeld: false } && lease.Node?.NodeId == self.NodeId)
            return false;

        bool?[] areListening = await Task.WhenAll(
            others.Select(node => AddressProbe.IsListeningAsync(node.Endpoint, clock, cancellationToken)))
            .ConfigureAwait(false);
        return areListening.Contains(true)
            && await AddressProbe.IsListeningAsync(self.Endpoint, clock, cancellationToken).ConfigureAwait(false)
                == false;
    }
}
