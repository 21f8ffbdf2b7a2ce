using System.Collections.Concurrent;
using Catga.Cluster.Engines;

namespace Catga.Cluster.Leadership;

/// <summary>Knows which nodes are drained, so that the leader does not hand over to one of them.</summary>
/// <remarks>A drained node keeps reporting to the leader, so the report of a process that has ended expires.</remarks>
internal sealed class DrainedNodes(TimeProvider clock)
{
    public static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, long> _reportedAt = new(StringComparer.Ordinal);
    private volatile bool _includesSelf;

    /// <summary>Whether this node is drained.</summary>
    public bool IncludesSelf
    {
        get => _includesSelf;
        set => _includesSelf = value;
    }

    public void Report(string node, bool isDrained)
    {
        if (isDrained)
            _reportedAt[node] = clock.GetTimestamp();
        else
            _reportedAt.TryRemove(node, out _);
    }

    /// <summary>Checks or chooses the next leader.</summary>
    /// <param name="wanted">The node that the caller has named; null for any node.</param>
    /// <param name="status">The status of this node.</param>
    /// <returns>The node; null if the engine can choose any.</returns>
    public CatgaResult<string?> ChooseSuccessor(string? wanted, EngineStatus status)
    {
        if (wanted is not null)
            return IsDrained(wanted) ? CatgaError.Conflict($"{wanted} is drained. Resume it first.") : wanted;

        string[] voters = [.. FindVoters(status)];
        if (!voters.Any(IsDrained))
            return CatgaResult.Success<string?>(null);
        return Array.Find(voters, voter => !IsDrained(voter)) is { } successor
            ? successor
            : CatgaError.Conflict("All other nodes that can lead are drained. Resume one of them first.");
    }

    /// <summary>Whether another node could take over from this leader.</summary>
    public bool HasSuccessor(EngineStatus status) => FindVoters(status).Any(voter => !IsDrained(voter));

    private static IEnumerable<string> FindVoters(EngineStatus status) => status.Members
        .Where(member => member is { Role: MemberRole.Voter, IsHealthy: true } && member.NodeId != status.NodeId)
        .Select(member => member.NodeId)
        .OfType<string>();

    private bool IsDrained(string node) =>
        _reportedAt.TryGetValue(node, out long reportedAt) && clock.GetElapsedTime(reportedAt) < ReportInterval * 3;
}
