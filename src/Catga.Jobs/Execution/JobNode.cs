using Catga.Cluster;

namespace Catga.Jobs.Execution;

/// <summary>The node that runs the jobs.</summary>
/// <param name="Name">The name of the node, for the history.</param>
/// <param name="Leadership">The leadership under which it runs them; null if there is no cluster.</param>
/// <param name="CommitIndex">Returns the newest commit index that the node knows.</param>
internal sealed record JobNode(string Name, LeadershipTerm? Leadership, Func<long> CommitIndex)
{
    /// <summary>The only node of an application without a cluster.</summary>
    internal static JobNode Alone { get; } = new(Environment.MachineName, Leadership: null, () => 0);
}
