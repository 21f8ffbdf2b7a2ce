using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Storage;

namespace Catga.Raft.Hosting.Runtime;

/// <summary>The stored state of a node. The content is null if the replicated state already has it.</summary>
internal sealed record LoadedState(Founding Founding, DurableState Durable, Stream? Content)
{
    /// <summary>The latest members that the log or the snapshot contains.</summary>
    public ClusterConfiguration Configuration => LatestConfiguration(Durable);

    /// <summary>Reads the stored state. Called once.</summary>
    public static LoadedState From(IRaftStorage storage, StoredIdentity identity, int supportedFeatureLevel)
    {
        Founding founding = identity.Founding
            ?? throw new InvalidOperationException("The node has no cluster, so there is no state to load.");
        DurableState durable = storage.Load();
        if (IsWaitingToBeAdded(storage, identity.Self, founding, durable))
            durable = durable with { Snapshot = FoundingRecordFactory.LogStartFor(identity.Self, founding) };

        // If the log starts at a number made from the current time, the first election must use a higher term than the
        // first entry.
        if (durable.Snapshot.Term > durable.Term)
            durable = durable with { Term = durable.Snapshot.Term, VotedFor = null };

        int level = LatestConfiguration(durable).FeatureLevel;
        if (level > supportedFeatureLevel)
        {
            throw new InvalidOperationException(
                $"The log of {identity.Self.Node} is at feature level {level}, but this version supports levels up to "
                + $"{supportedFeatureLevel}: start a newer version.");
        }

        return new LoadedState(founding, durable, storage.OpenSnapshot().Content);
    }

    /// <summary>Returns true if the node was a member according to its own log.</summary>
    public bool WasMember(MemberId self) =>
        ClusterPhaseResolver.IsMember(Durable.Snapshot.Configuration, self)
        || Durable.Entries.Any(entry =>
            entry.Configuration is { } configuration && ClusterPhaseResolver.IsMember(configuration, self));

    private static ClusterConfiguration LatestConfiguration(DurableState durable) =>
        durable.Entries.LastOrDefault(entry => entry.Configuration is not null)?.Configuration
        ?? durable.Snapshot.Configuration;

    /// <summary>A node that was not a founder must wait for the configuration from the leader.</summary>
    private static bool IsWaitingToBeAdded(
        IRaftStorage storage, MemberId self, Founding founding, DurableState durable) =>
        !founding.Start.Configuration.IsVoter(self)
        && durable.Snapshot == founding.Start
        && (durable.Entries.Count == 0 || durable.Entries[0].Index == LogIndex.Zero.Next)
        && storage.ReadSnapshot(founding.Start.Index, 0, 1).Content.IsEmpty;
}
