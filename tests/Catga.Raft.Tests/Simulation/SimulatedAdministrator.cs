namespace Catga.Raft.Tests.Simulation;

/// <summary>
/// Transfers leadership, and adds and removes members, through any node that considers itself leader.
/// </summary>
internal sealed class SimulatedAdministrator(SimulatedCluster world)
{
    private long _lastId = -1;

    public void Begin()
    {
        Repeat(world.Profile.TransferEvery, Transfer);
        Repeat(world.Profile.MembershipEvery, ChangeMembers);
    }

    private void Repeat(TimeSpan mean, Action<SimulatedNode> action)
    {
        if (mean == TimeSpan.Zero)
            return;

        world.Schedule.After(world.Random.Around(mean), () =>
        {
            if (world.Network.IsHealed)
                return;

            // This includes outdated leaders that haven't noticed their replacement.
            List<SimulatedNode> leaders = [.. world.Nodes.Where(node => node.IsLeading)];
            if (leaders.Count > 0)
                action(world.Random.Pick(leaders));
            Repeat(mean, action);
        });
    }

    private void Transfer(SimulatedNode leader)
    {
        MemberId target = world.Random.Pick(world.Nodes).Self;
        world.Tell($"{leader.Self.Node} is asked to hand over to {target.Node}");
        leader.Ask(at => new RaftInput.TransferLeadership(at, _lastId--, target));
    }

    private void ChangeMembers(SimulatedNode leader)
    {
        if (NextChange(leader.ConsensusRunner.Configuration) is not { } change)
            return;

        world.Tell($"{leader.Self.Node} is asked to {change}");
        leader.Ask(at => new RaftInput.ChangeMembership(at, _lastId--, change));
    }

    /// <summary>
    /// A new incarnation replaces the former one, an observer gives up its vote, new nodes are added, and learners are
    /// promoted. If there is nothing to repair, a member is removed or loses its vote.
    /// </summary>
    private MembershipChange? NextChange(ClusterConfiguration configuration)
    {
        List<MemberId> alive = [.. world.Nodes.Select(node => node.Self)];
        foreach (MemberId member in configuration.Members)
        {
            if (!alive.Contains(member))
                return new MembershipChange.Replace(member, world.Find(member.Node).Self);
        }

        foreach (MemberId member in configuration.Voters)
        {
            if (world.IsObserver(member.Node))
                return new MembershipChange.Demote(member);
        }

        foreach (MemberId learner in configuration.Learners)
        {
            if (!world.IsObserver(learner.Node))
                return new MembershipChange.Promote(learner);
        }

        foreach (MemberId member in alive)
        {
            if (!configuration.IsVoter(member) && !configuration.IsLearner(member))
                return new MembershipChange.AddLearner(member);
        }

        return configuration.Voters.Count <= 2 ? null : world.Random.Next(6) switch
        {
            0 or 1 => new MembershipChange.Remove(world.Random.Pick(configuration.Voters)),
            2 or 3 => new MembershipChange.Demote(world.Random.Pick(configuration.Voters)),
            _ => null,
        };
    }
}
