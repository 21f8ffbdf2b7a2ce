using Catga.Raft.Hosting;
using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Running;

public sealed class HangingDiskTests
{
    [Fact]
    public async Task A_node_reports_a_hanging_disk_until_the_disk_responds()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(members: "a");
        InProcessRaftNode only = cluster["a"];
        int flushes = only.Disk.FlushCount;
        only.Disk.Flushes.Reset();
        Task<ProposalOutcome> write = only.ProposeAsync("late").AsTask();
        await Poll.UntilAsync(() => only.Disk.FlushCount > flushes, cluster.Describe);
        Assert.False(only.Status.IsDiskHanging);

        cluster.Clock.Skip(TimeSpan.FromSeconds(10));

        await Poll.UntilAsync(() => only.Status.IsDiskHanging, cluster.Describe);
        only.Disk.Flushes.Set();
        await write;
        await Poll.UntilAsync(() => !only.Status.IsDiskHanging, cluster.Describe);
    }
}
