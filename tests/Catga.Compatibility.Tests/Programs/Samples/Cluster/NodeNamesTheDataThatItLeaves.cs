// A node with data gets an address and two peers, but not its old name. Its operator follows the advice.
// Uses: Nodes
(string[] addresses, string[] folders) = (NewAddresses(3), [NewFolder(), NewFolder(), NewFolder()]);
WebApplication alone = await LaunchAsync(folders[0], address: null, []);
Assert.Equal(1, await alone.VisitAsync());
await StopAsync(alone);

WebApplication[] nodes = await Task.WhenAll(addresses.Select((address, place) => LaunchAsync(folders[place], address, addresses)));
await nodes[0].SaysAsync("Degraded", "(NodeId localhost)");
Assert.Equal(1, Logged("Warning", folders[0], "'localhost'", "start with that NodeId"));
await StopAsync(nodes);

foreach (string folder in folders.SelectMany(Directory.GetDirectories).Where(each => Path.GetFileName(each) != "localhost"))
    Directory.Delete(folder, recursive: true);
nodes = await Task.WhenAll(addresses.Select((address, place) =>
    LaunchAsync(folders[place], address, addresses, place == 0 ? ["Cluster:NodeId=localhost"] : [])));
await nodes[2].HasVotersAsync(addresses);

Assert.Equal(2, await nodes[2].VisitAsync());
await nodes[0].SaysAsync("\"Healthy\"", "leader");
Assert.Equal(1, Logged(folders[0], "start with that NodeId"));
