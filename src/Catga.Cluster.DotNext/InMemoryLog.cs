using System.Globalization;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Catga.Cluster.DotNext;

/// <summary>Keeps a log in memory from blocking elections. It has only empty entries, and a restart loses it.</summary>
/// <remarks>A node still votes once in each term, and only if it has not heard from a leader.</remarks>
internal static class InMemoryLog
{
    /// <summary>Changes a request so that DotNext does not reject it because this node's log is ahead.</summary>
    public static HttpContext Disregard(IPersistentState log, HttpContext context)
    {
        IHeaderDictionary headers = context.Request.Headers;
        string? type = headers[PeerGuard.MessageTypeHeader];

        // A leader repeats a snapshot until it is accepted, and a rejected one does not count as a heartbeat.
        if (type is "InstallSnapshot")
            Raise(headers, "X-Raft-Snapshot-Index", log.LastCommittedEntryIndex + 1);

        // Otherwise, a standby never votes for a node that has restarted. That node learns the term from the vote.
        if (type is "PreVote" or "RequestVote")
            Raise(headers, "X-Raft-Record-Term", long.MaxValue);
        if (type is "PreVote")
            Raise(headers, "X-Raft-Term", log.Term);
        return context;
    }

    private static void Raise(IHeaderDictionary headers, string name, long minimum)
    {
        if (long.TryParse(headers[name], CultureInfo.InvariantCulture, out long value) && value < minimum)
            headers[name] = minimum.ToString(CultureInfo.InvariantCulture);
    }
}
