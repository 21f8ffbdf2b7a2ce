using Catga.Raft.Identity;
using Catga.Raft.Membership;
using Catga.Raft.Messages;
using Catga.Raft.State;

namespace Catga.Raft.Roles;

/// <summary>
/// Hands leadership to another voter. The leader accepts no new commands, waits until the voter has caught up, and then
/// asks it to take over (dissertation §3.10).
/// </summary>
/// <param name="id">Identifies the request; null if a standby node hands over by itself.</param>
/// <param name="target">The voter that takes over.</param>
/// <param name="deadline">The time when the leader gives up the transfer.</param>
internal sealed class LeadershipTransfer(long? id, MemberId target, TimeSpan deadline)
{
    /// <summary>
    /// Creates the transfer with which a standby node begins to lead. It has won the election only because other
    /// voters lack some of its entries. It accepts no commands and has no lease. If the chosen voter is a standby node
    /// too, the next attempt, in a higher term, chooses another one.
    /// </summary>
    public static LeadershipTransfer OfStandby(NodeState node)
    {
        MemberId[] others = [.. System.Linq.Enumerable.Where(node.Configuration.Voters, voter => voter != node.Self)];
        MemberId successor = node.Successor ?? others[(int)(node.Term.Value % others.Length)];
        return new LeadershipTransfer(id: null, successor, node.Now + node.Promise);
    }

    public TimeSpan Deadline { get; private set; } = deadline;

    /// <summary>True after the target was asked to take over. It can become the leader at any time.</summary>
    public bool HasToldTarget { get; private set; }

    /// <summary>Returns true if the target has all entries and has not been asked yet.</summary>
    public bool IsDue(NodeState node, FollowerSet followers) =>
        !HasToldTarget && followers.Find(target) is { } follower && follower.Match == node.Log.LastIndex;

    public void TellTarget(NodeState node)
    {
        HasToldTarget = true;
        node.Send(target, new TimeoutNow(node.Term));
    }

    /// <summary>Whether the transfer continues. A standby node waits as long as its successor replies.</summary>
    public bool TryExtend(NodeState node, FollowerSet followers)
    {
        bool continues = id is null && !HasToldTarget && node.Now < followers.Find(target)?.PromisedUntil;
        if (continues)
            Deadline = node.Now + node.Promise;
        return continues;
    }

    public void End(NodeState node)
    {
        if (id is { } request)
            node.Perform(new RaftEffect.TransferEnded(request, HasToldTarget));
    }
}
