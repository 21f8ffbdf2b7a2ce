using System.Collections.ObjectModel;
using Catga.Cluster;
using Catga.Raft.Hosting;

namespace Catga.Store.Machine;

/// <summary>Tells the leader whether the other members can read a commit with the replies of nested commands.</summary>
/// <remarks>It uses metadata, because a higher feature level would keep every cluster from downgrading.</remarks>
internal static class StoreFormat
{
    private const string MetadataKey = ClusterMember.StoreFormatKey;

    internal static void Announce(RaftHostOptions node) => node.Metadata[MetadataKey] = "2";

    // A member that has never connected to this node has the default metadata. If it turns out to be older, it stops
    // at the first entry that it cannot read.
    internal static bool HasOlderMember(RaftHostStatus status) => status.Members.Any(static member =>
        !member.Metadata.ContainsKey(MetadataKey) && member.Metadata != ReadOnlyDictionary<string, string>.Empty);
}
