namespace Catga.Raft.Tests.Simulation;

public sealed class StallingDiskTests
{
    /// <summary>Three nodes on one machine share a disk. All of them keep running while it hangs.</summary>
    [Fact]
    public void The_leader_stays_when_all_disks_stop_for_several_election_timeouts()
    {
        SimulatedCluster cluster = new(seed: 1, nodes: 3, FaultProfile.Calm);
        for (int second = 2; second < 30; second += 2)
        {
            cluster.Schedule.After(TimeSpan.FromSeconds(second), () =>
            {
                foreach (SimulatedNode node in cluster.Nodes)
                    node.DiskStallsUntil = cluster.Schedule.Now + TimeSpan.FromMilliseconds(500);
            });
        }

        cluster.Run(TimeSpan.FromSeconds(30));

        Assert.Equal(1, cluster.InvariantChecker.Leaders);
    }
}
