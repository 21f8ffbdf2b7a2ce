using Catga.Raft.Hosting.Runtime;
using Catga.Raft.Hosting.Storage;
using Catga.Raft.Hosting.Storage.Snapshots;

namespace Catga.Raft.Hosting.Recovery;

/// <summary>Reads the members of the cluster that a backup or a folder comes from. It changes nothing.</summary>
internal static class FormerMemberAddressReader
{
    /// <summary>Returns the addresses of all members at the time of the backup.</summary>
    public static IEnumerable<Uri> OfBackup(string backup)
    {
        using SnapshotReader reader = RaftBackup.Open(backup);
        return AddressesIn(reader.Header.Point.Configuration);
    }

    /// <summary>Returns the addresses of all members that the surviving node knows, including its own.</summary>
    public static IEnumerable<Uri> OfSurvivor(RecoveryPlan plan)
    {
        (string folder, NodeId? node) = RecoveryFolderOperations.Of(plan);
        string recovered = RecoveryFolderNames.Recovered(folder);
        bool isUnfinished = !Directory.Exists(folder) && Directory.Exists(recovered);
        using NodeStorage storage = RecoveryFolderOperations.Open(isUnfinished ? recovered : folder, node);
        if (storage.Identity is not { Founding: not null } identity)
            return [];

        LoadedState loaded = LoadedState.From(storage, identity, FeatureLevels.Newest);
        loaded.Content?.Dispose();
        return AddressesIn(loaded.Configuration);
    }

    private static IEnumerable<Uri> AddressesIn(ClusterConfiguration configuration) =>
        configuration.Addresses.Values.Select(address => new Uri(address));
}
