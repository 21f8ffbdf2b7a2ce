namespace Catga.Raft.Tests.Simulation;

/// <summary>
/// Copies disks, and restores a follower's older copy. It does so only while a leader knows what the follower has
/// acknowledged. Otherwise, no node could detect the loss, and no Raft implementation survives that.
/// </summary>
internal sealed class DiskRollbackInjector(SimulatedCluster world)
{
    public void CopyOrRestore()
    {
        SimulatedNode node = world.Random.Pick(world.Nodes);
        SimulatedNode? leader = world.Nodes.Where(one => one.IsLeading && !one.IsPaused).MaxBy(one => one.ConsensusRunner.Term.Value);
        if (leader is null || leader == node || !node.HasCopy || !CanBeNoticed(node, leader))
        {
            node.CopyDisk();
            return;
        }

        if (ReminderOf(leader, node) is not { } reminder || reminder.Acknowledged.Term != leader.ConsensusRunner.Term)
            return;

        node.RestoreCopy(leader.Self, reminder);
        if (world.Random.Next(2) == 0)
            world.CrashForAWhile(leader);
    }

    /// <summary>Only one node at a time: if two of three voters lack entries, the cluster has lost them.</summary>
    private bool CanBeNoticed(SimulatedNode node, SimulatedNode leader) =>
        node.ConsensusRunner.Term == leader.ConsensusRunner.Term && world.Nodes.TrueForAll(one => one.IsUp && !one.IsOutdated);

    /// <summary>The first message that the leader sends when a connection to the node opens.</summary>
    private Reminder? ReminderOf(SimulatedNode leader, SimulatedNode node)
    {
        world.Reminder = null;
        leader.Ask(at => new RaftInput.PeerConnected(at, node.Self));
        return world.Reminder;
    }
}
