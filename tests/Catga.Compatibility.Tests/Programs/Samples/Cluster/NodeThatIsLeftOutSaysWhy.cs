// Three nodes have a list of two, and each one changes only its own address. The health check names the remedy.
// Uses: Nodes
string[] addresses = NewAddresses(3);
WebApplication outside = await LaunchAsync(NewFolder(), addresses[0], addresses[1..]);
await LaunchAsync(NewFolder(), addresses[1], addresses[1..]);
await outside.SaysAsync("Unhealthy", "is configured with the members");

await LaunchAsync(NewFolder(), addresses[2], addresses[1..]);

await outside.SaysAsync("Unhealthy", "set JoinsExisting to true", "the same Members");
