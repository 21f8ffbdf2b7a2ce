namespace Catga.Raft.Tests.Processes.Harness;

/// <summary>A node's response to <c>GET /status</c>.</summary>
internal sealed record NodeStatus(
    string Node,
    string Phase,
    string? Cluster,
    string? Role,
    string? Incarnation,
    long Term,
    string? Leader,
    bool IsLeader,
    long LastIndex,
    long Commit,
    long Applied,
    int FeatureLevel,
    IReadOnlyList<ReportedClusterMember> Members)
{
    public IEnumerable<string?> Voters => Members.Where(member => member.Voter).Select(member => member.Node);
}
