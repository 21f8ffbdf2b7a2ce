using Catga.Raft.Tests.Hosting.Fakes;
using Catga.TestKit.Waiting;

namespace Catga.Raft.Tests.Hosting.Running;

public sealed class OutdatedDiskRestartTests
{
    [Fact]
    public async Task A_node_with_an_older_copy_of_its_disk_logs_that_and_catches_up()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        await cluster.WriteAsync("one");
        await AllHaveAsync(cluster, "one");
        InProcessRaftNode restored = cluster.Nodes.First(node => node != cluster.Leader);
        await restored.KillAsync();
        MemoryDisk copy = restored.Disk.Copy();
        await restored.StartAsync();
        await cluster.WriteAsync("two");
        await AllHaveAsync(cluster, "two");

        await restored.KillAsync();
        restored.Disk = copy;
        await restored.StartAsync();

        await AllHaveAsync(cluster, "two");
        await Poll.UntilAsync(
            () => cluster.Log.Has("was restored from an older copy"),
            cluster.Describe);
    }

    [Fact]
    public async Task A_node_that_returns_with_a_former_folder_is_told_which_one_to_delete()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync();
        InProcessRaftNode node = cluster.Nodes.First(one => one != cluster.Leader);
        MemoryDisk former = node.Disk;
        await node.KillAsync();
        node.Wipe();
        await node.StartAsync();
        await Poll.UntilAsync(
            () => node.Status.Raft is { } raft && raft.Configuration.IsVoter(raft.Self), cluster.Describe);

        await node.KillAsync();
        node.Disk = former;
        await node.StartAsync();

        await Poll.UntilAsync(
            () => cluster.InMemoryHub.Refusals.Any(
                reason => reason.Contains($"delete the folder {node.Name} ", StringComparison.Ordinal)),
            cluster.Describe);
    }

    private static Task AllHaveAsync(InProcessRaftCluster cluster, string line) => Poll.UntilAsync(
        () => cluster.Nodes.All(node => node.State.Lines.Contains(line)), cluster.Describe);
}
