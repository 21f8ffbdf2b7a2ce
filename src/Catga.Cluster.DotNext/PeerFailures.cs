using System.Collections.Concurrent;
using Catga.Raft.Hosting.Runtime;
using Catga.Raft.Hosting.Transport;

namespace Catga.Cluster.DotNext;

/// <summary>Keeps and logs the causes of failed requests that DotNext reports only as an unavailable member.</summary>
internal sealed class PeerFailures(ILogger<PeerFailures> logger)
{
    private readonly ConcurrentDictionary<string, string> _reasons = new(StringComparer.Ordinal);
    private readonly LogThrottle _logThrottle = new(BootClock.Best);

    /// <summary>Records the result of a request.</summary>
    /// <param name="node">The ID of the node.</param>
    /// <param name="reason">Why the request failed; null if it succeeded, or if the node is simply not running.</param>
    public void Record(string node, string? reason)
    {
        if (reason is null)
        {
            _reasons.TryRemove(node, out _);
            return;
        }

        _reasons[node] = reason;
        if (_logThrottle.ShouldLog(node, reason))
            DotNextLog.RequestsFail(logger, node, reason);
    }

    /// <summary>Describes the first of these members to which requests fail; null if there is none.</summary>
    public string? Describe(IEnumerable<ClusterMember> members) => members
        .Select(member => _reasons.TryGetValue(member.NodeId!, out string? reason)
            ? $"DotNext's requests to {member.NodeId} fail. {reason}"
            : null)
        .FirstOrDefault(description => description is not null);
}
