namespace Catga.Raft.Hosting.Runtime;

/// <summary>Event IDs 2000 to 2099.</summary>
internal static partial class HostLog
{
    [LoggerMessage(EventId = 2000, Level = LogLevel.Information,
        Message = "The node {Member} has started at {Endpoint}. Configured members, including this node: {Count}")]
    internal static partial void Started(ILogger logger, MemberId member, Uri endpoint, int count);

    [LoggerMessage(EventId = 2001, Level = LogLevel.Information,
        Message = "This node is in the cluster {Cluster}. Its log starts after entry {Index} of term {Term}, and the "
            + "members are {Configuration}")]
    internal static partial void ClusterBegins(
        ILogger logger, string cluster, long index, long term, ClusterConfiguration configuration);

    [LoggerMessage(EventId = 2002, Level = LogLevel.Information, Message = "This node is the leader in term {Term}")]
    internal static partial void LeadershipBegan(ILogger logger, long term);

    [LoggerMessage(EventId = 2003, Level = LogLevel.Information,
        Message = "This node is no longer the leader in term {Term}")]
    internal static partial void LeadershipEnded(ILogger logger, long term);

    [LoggerMessage(EventId = 2004, Level = LogLevel.Critical,
        Message = "This node is stopping because of a fatal error: {Reason}")]
    internal static partial void Failed(ILogger logger, Exception exception, string reason);

    [LoggerMessage(EventId = 2005, Level = LogLevel.Error,
        Message = "A status or leadership change callback failed")]
    internal static partial void SubscriberFailed(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 2006, Level = LogLevel.Information,
        Message = "The leader proposed the membership change {Change}")]
    internal static partial void ChangeProposed(ILogger logger, MembershipChange change);

    [LoggerMessage(EventId = 2007, Level = LogLevel.Information,
        Message = "The cluster members are now {Configuration}")]
    internal static partial void MembersChanged(ILogger logger, ClusterConfiguration configuration);

    [LoggerMessage(EventId = 2008, Level = LogLevel.Warning,
        Message = "The connection with {Peer} was rejected: {Reason}")]
    internal static partial void PeerRefused(ILogger logger, Uri peer, string reason);

    [LoggerMessage(EventId = 2009, Level = LogLevel.Information, Message = "This node's cluster phase is now {Phase}")]
    internal static partial void PhaseChanged(ILogger logger, ClusterPhase phase);

    [LoggerMessage(EventId = 2010, Level = LogLevel.Warning,
        Message = "This node is forming the cluster {Cluster} from its state of the cluster {Former}, up to entry "
            + "{Index}")]
    internal static partial void Reformed(ILogger logger, string cluster, string former, long index);

    [LoggerMessage(EventId = 2011, Level = LogLevel.Information,
        Message = "This node stored a snapshot up to log entry {Index}")]
    internal static partial void SnapshotStored(ILogger logger, long index);

    [LoggerMessage(EventId = 2019, Level = LogLevel.Information,
        Message = "A snapshot from the leader, up to entry {Index}, replaces this node's log and state")]
    internal static partial void SnapshotInstalled(ILogger logger, long index);

    [LoggerMessage(EventId = 2020, Level = LogLevel.Warning,
        Message = "This node's state folder was restored from an older copy: the node has acknowledged entries up to "
            + "{Acknowledged}, but the folder ends at {Last}. The node receives the missing entries from the leader. "
            + "Until then, it does not vote for a node that lacks them")]
    internal static partial void StateIsOutdated(ILogger logger, long acknowledged, long last);

    [LoggerMessage(EventId = 2021, Level = LogLevel.Critical,
        Message = "This node is stopping because the cluster has replaced entries that this node knows to be "
            + "committed. That happens when another node's folder was restored from an older copy. The other nodes "
            + "continue. Delete the folder {Folder} and start this node again: it joins as a new node and receives the "
            + "state from the others. If you need the writes that were replaced, keep a copy of the folder: no other "
            + "node has them")]
    internal static partial void EntriesReplaced(ILogger logger, Exception exception, string folder);

    [LoggerMessage(EventId = 2022, Level = LogLevel.Error,
        Message = "The disk has not responded for {Duration}. Until it does, this node cannot store anything and is "
            + "unhealthy")]
    internal static partial void DiskHangs(ILogger logger, TimeSpan duration);

    [LoggerMessage(EventId = 2023, Level = LogLevel.Warning,
        Message = "CATGA2023: This node is at least {Entries} log entries behind the leader, and has been behind "
            + "for {Duration}. Its local reads are stale until it catches up. If that does not happen, its link or "
            + "its disk is slower than the writes")]
    internal static partial void IsLagging(ILogger logger, long entries, TimeSpan duration);

    [LoggerMessage(EventId = 2024, Level = LogLevel.Information, Message = "This node has caught up with the leader")]
    internal static partial void HasCaughtUp(ILogger logger);

    [LoggerMessage(EventId = 2012, Level = LogLevel.Warning,
        Message = "CATGA2012: The number of configured members is {Count}. An even number tolerates no more failures "
            + "than a cluster with one fewer member")]
    internal static partial void EvenNumber(ILogger logger, int count);
}
