// A node that has had its address gets two peers, which share its path. Then it moves to another address, and leads.
// Uses: Nodes
(string[] addresses, string folder) = (NewAddresses(4), NewFolder());
string[] three = addresses[..3];
WebApplication first = await LaunchAsync(folder, three[0], []);
Assert.Equal(1, await first.VisitAsync());
string name = first.Cluster().NodeId;
await StopAsync(first);

WebApplication[] nodes = await Task.WhenAll(three.Select(address => LaunchAsync(folder, address, three)));
await nodes[1].HasVotersAsync(three);
await StopAsync(nodes[0]);
Assert.Equal(2, await nodes[1].VisitAsync());

WebApplication moved = await LaunchAsync(folder, addresses[3], three[1..], $"Cluster:NodeId={name}");
await nodes[1].HasVotersAsync(addresses[1..]);
await UntilAsync("the moved node leads", async () =>
{
    if (Array.Find(nodes[1..], node => node.Cluster().IsLeader) is { } leader)
        _ = await leader.Cluster().HandOverAsync(name);
    return moved.Cluster().IsLeader;
});

Assert.Equal(3, await nodes[2].VisitAsync());
Assert.Equal(0, Logged("start with that NodeId"));
