namespace Catga.Cluster.Engines;

/// <summary>An engine whose member list can lack the nodes that have just started.</summary>
internal interface IPollsMembers
{
    /// <summary>Reads the members now.</summary>
    Task RefreshMembersAsync(CancellationToken cancellationToken);
}
