using System.Security.Cryptography;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Runtime;
using Catga.Raft.Hosting.Storage;
using Catga.Raft.Hosting.Storage.Snapshots;

namespace Catga.Raft.Hosting.Recovery;

/// <summary>
/// Starts a new cluster from a backup, or from the only node that still has its state. The node must be stopped during
/// recovery. Writes that are not in this state are lost, so an operator must make this decision.
/// </summary>
/// <remarks>
/// The node is the only voter in the new cluster, and the other nodes are added when they start with empty folders. The
/// new cluster has a new ID and rejects members of the former cluster. Its log starts at the current time in
/// microseconds since 1970, or after the last known entry if that is higher. Indexes, terms and fencing tokens are
/// therefore higher than all earlier ones, including those issued after the backup, unless the clock was set back.
/// </remarks>
public static class RaftRecovery
{
    /// <summary>Creates a node's folder from a backup.</summary>
    /// <param name="backup">The path of the backup.</param>
    /// <param name="plan">The node, and the other expected nodes.</param>
    /// <param name="state">
    /// The state that reads the backup first, so that nothing changes if the backup is unreadable.
    /// </param>
    /// <param name="clock">Provides the date. Default: the system clock.</param>
    /// <returns>A description of the new folder.</returns>
    /// <exception cref="NodeStorageException">
    /// The backup is damaged or has an unknown version, the folder is not empty or in use, or the disk has failed. The
    /// folder has not been changed.
    /// </exception>
    /// <exception cref="ArgumentException">The plan has no endpoint, or lists a node twice.</exception>
    public static RecoveredNode Restore(
        string backup, RecoveryPlan plan, IReplicatedState state, TimeProvider? clock = null)
    {
        ArgumentNullException.ThrowIfNull(backup);
        ArgumentNullException.ThrowIfNull(plan);
        ArgumentNullException.ThrowIfNull(state);
        Uri endpoint = EndpointName.Normalise(plan.LocalEndpoint
            ?? throw new ArgumentException("To restore a backup, set the endpoint of the node.", nameof(plan)));
        NodeId node = plan.NodeId ?? EndpointName.DefaultNode(endpoint);
        SnapshotHeader header = ReadWhole(backup, state);

        string folder = FolderName.PathIn(plan.StatePath, node);
        RecoveryFolderOperations.RequireEmpty(folder);
        StoredIdentity identity = RecoveredClusterIdentityFactory.FoundCluster(
            node, endpoint, plan.Members, header.Point.Configuration, header.Cluster!.Value,
            (header.Point.Index, header.Point.Term), clock ?? TimeProvider.System);
        string aside = RecoveryFolderNames.Restoring(folder);
        RecoveryFolderOperations.Fill(aside, identity, destination =>
        {
            using SnapshotReader content = RaftBackup.Open(backup);
            content.CopyTo(destination);
        });
        RecoveryFolderOperations.PutInPlace(aside, folder);
        return Describe(identity, folder, header.Point.Index, kept: null);
    }

    /// <summary>
    /// Starts a new cluster from the folder of the one node that still has its state. All entries in its log are kept,
    /// even those that it does not know to be committed, because they may have been acknowledged.
    /// </summary>
    /// <param name="plan">The node, and the other expected nodes.</param>
    /// <param name="state">An empty state, to which the log is applied.</param>
    /// <param name="clock">Provides the date. Default: the system clock.</param>
    /// <returns>A description of the new folder. The old folder is kept under another name.</returns>
    /// <exception cref="NodeStorageException">
    /// The folder has no state of this node, is damaged or in use, or the disk has failed. The folder has not been
    /// changed.
    /// </exception>
    /// <exception cref="ArgumentException">The plan lists a node twice.</exception>
    public static RecoveredNode RecoverSurvivor(RecoveryPlan plan, IReplicatedState state, TimeProvider? clock = null)
    {
        ArgumentNullException.ThrowIfNull(plan);
        ArgumentNullException.ThrowIfNull(state);
        TimeProvider time = clock ?? TimeProvider.System;
        (string folder, NodeId? node) = RecoveryFolderOperations.Of(plan);
        string aside = RecoveryFolderNames.Recovered(folder);
        if (!Directory.Exists(folder) && Directory.Exists(aside))
            return Finish(folder, aside, node);

        using SurvivingNode survivor = SurvivingNode.Open(folder, node, state);
        Uri endpoint = EndpointName.Normalise(plan.LocalEndpoint ?? survivor.Endpoint);
        StoredIdentity identity = RecoveredClusterIdentityFactory.FoundCluster(
            survivor.Node, endpoint, plan.Members, survivor.Configuration, survivor.Cluster, survivor.LastEntry, time);
        RecoveryFolderOperations.Fill(aside, identity, survivor.Write);
        string kept = RecoveryFolderOperations.Archive(folder, time, survivor.Release);
        RecoveryFolderOperations.PutInPlace(aside, folder);
        return Describe(identity, folder, survivor.LastEntry.Index, kept);
    }

    // An earlier recovery was interrupted between the two renames. The new folder is complete, because the old one is
    // renamed only after that.
    private static RecoveredNode Finish(string folder, string aside, NodeId? node)
    {
        StoredIdentity identity;
        using (NodeStorage storage = RecoveryFolderOperations.Open(aside, node))
            identity = storage.Identity!;
        RecoveryFolderOperations.PutInPlace(aside, folder);
        return Describe(identity, folder, identity.Founding!.Start.Index, kept: null);
    }

    private static SnapshotHeader ReadWhole(string backup, IReplicatedState state)
    {
        using SnapshotReader reader = RaftBackup.Open(backup);
        if (!SnapshotContent.TryRestore(reader, state))
            throw new NodeStorageException("The backup is empty.", backup, 0);
        reader.CopyTo(Stream.Null);
        int level = reader.Header.Point.Configuration.FeatureLevel;
        return level <= FeatureLevels.Newest
            ? reader.Header
            : throw new NodeStorageException(
                $"The backup is at feature level {level}, but this version supports levels up to "
                + $"{FeatureLevels.Newest}: use a newer version.", backup, 0);
    }

    private static RecoveredNode Describe(StoredIdentity identity, string folder, LogIndex stateIndex, string? kept)
    {
        Founding founding = identity.Founding!;
        return new RecoveredNode(
            identity.Self.Node, folder, founding.Id, founding.Former!.Value, stateIndex, founding.Start.Index,
            founding.Start.Term, kept);
    }
}

/// <summary>Creates the identity of a cluster that one node starts alone.</summary>
internal static class RecoveredClusterIdentityFactory
{
    public static StoredIdentity FoundCluster(
        NodeId node,
        Uri endpoint,
        IReadOnlyList<Uri>? members,
        ClusterConfiguration known,
        ClusterId former,
        (LogIndex Index, Term Term) last,
        TimeProvider clock)
    {
        long now = clock.GetUtcNow().ToUnixTimeMilliseconds() * 1000;

        // The node gets a new incarnation. If the old folder were restarted somewhere, it would be a different member.
        MemberId self = new(
            node, new Incarnation(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)))));
        Founding founding = FoundingRecordFactory.Alone(
            self, Addresses(node, endpoint, members, known), known.FeatureLevel, former, last, now);
        return new StoredIdentity(self, now, founding);
    }

    private static Dictionary<NodeId, string> Addresses(
        NodeId node, Uri endpoint, IReadOnlyList<Uri>? members, ClusterConfiguration known)
    {
        Dictionary<NodeId, string> addresses = new() { [node] = EndpointName.Text(endpoint) };
        if (members is null)
        {
            foreach ((string name, string address) in known.Addresses)
                addresses.TryAdd(new NodeId(name), address);
        }
        else
        {
            foreach (Uri member in EndpointName.Sort(members).Where(member => member != endpoint))
                addresses.TryAdd(NameAt(member, known), EndpointName.Text(member));
        }

        if (addresses.Values.Distinct(StringComparer.Ordinal).Count() < addresses.Count)
        {
            string places = string.Join(", ", addresses.Select(one => $"{one.Key} at {one.Value}"));
            throw new ArgumentException(
                $"Two nodes would have the same address: {places}. Set the addresses of the others.", nameof(members));
        }

        return addresses;
    }

    // A node that was a member before keeps its name.
    private static NodeId NameAt(Uri endpoint, ClusterConfiguration known) =>
        known.Addresses.FirstOrDefault(one => one.Value == EndpointName.Text(endpoint)).Key is { } name
            ? new NodeId(name)
            : EndpointName.DefaultNode(endpoint);
}
