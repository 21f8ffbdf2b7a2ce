using System.Collections.Concurrent;
using System.Diagnostics;
using Catga.Cluster.Database.Tests.Locking;
using Catga.TestKit.Databases;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;
using static Catga.Cluster.Database.Tests.Keys.KeyedTaskRecordReader;

namespace Catga.Cluster.Database.Tests.Owners;

/// <summary>
/// Commands for devices whose WebSockets end on three real processes.
/// <see cref="KeyOwnerFencingAndDeduplicationTests"/> checks the fences without processes.
/// </summary>
[Trait("Kind", "RealTime")]
public sealed class DeviceCommandRoutingTests(DatabaseServersFixture servers)
{
    private const string FindHolder = "catga.locks.holder.v1";
    private const string StoreReceipt = "DeviceHub.StoreReceipt";
    private const int Senders = 8;

    private static readonly int Devices = IterationCount.Of(100, benchmark: 1_000);
    private static readonly int Reconnects = IterationCount.Of(5, benchmark: 50);

    private readonly Random _random = new(1);

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Engine.Raft)]
    [InlineData(Engine.PostgreSql)]
    public async Task Commands_from_every_node_reach_all_devices_without_asking_the_leader_twice(Engine engine)
    {
        await using DeviceHubProcessCluster cluster = await DeviceHubProcessCluster.StartAsync(engine, servers);
        using SimulatedDeviceFleet fleet = new(cluster);
        DeviceWebSocketClient[] devices = await ConnectAsync(cluster, fleet, count: Devices);

        await SendFromEveryNodeAsync(cluster, fleet, devices);

        await fleet.VerifyAsync();
    }

    [Theory]
    [InlineData(Engine.Raft)]
    public async Task A_device_that_reconnects_while_its_old_socket_is_open_gets_commands_within_two_seconds(Engine engine)
    {
        await using DeviceHubProcessCluster cluster = await DeviceHubProcessCluster.StartAsync(engine, servers);
        using SimulatedDeviceFleet fleet = new(cluster);
        Queue<DeviceWebSocketClient> devices = new(await ConnectAsync(cluster, fleet, count: Devices));

        foreach (bool hasHangingCommand in (bool[])[false, true])
        {
            List<double> seconds = [];
            while (seconds.Count < Reconnects)
                seconds.Add((await ReconnectAsync(cluster, fleet, devices.Dequeue(), hasHangingCommand)).Seconds);

            seconds.Sort();
            Report($"{engine}, {(hasHangingCommand ? "a" : "no")} hanging command: a command arrives after "
                + $"{seconds[Reconnects / 2]:0.000} s (median), and {seconds[^1]:0.000} s at most");
            Assert.InRange(seconds[^1], 0, 2);
        }

        await fleet.VerifyAsync();
    }

    [Theory]
    [InlineData(Engine.Raft)]
    [InlineData(Engine.PostgreSql)]
    public async Task A_rolling_restart_loses_no_acknowledged_command(Engine engine)
    {
        await using DeviceHubProcessCluster cluster = await DeviceHubProcessCluster.StartAsync(engine, servers);
        using SimulatedDeviceFleet fleet = new(cluster);
        DeviceWebSocketClient[] devices = await ConnectAsync(cluster, fleet, count: Devices);

        await RestartUnderLoadAsync(cluster, fleet, devices, cluster.Nodes);

        await fleet.VerifyAsync();
    }

    [Theory]
    [InlineData(Engine.Raft, true)]
    [InlineData(Engine.PostgreSql, false)]
    public async Task A_command_takes_effect_once_when_its_owner_is_frozen_or_killed_before_the_commit(
        Engine engine, bool isKilled)
    {
        await using DeviceHubProcessCluster cluster = await DeviceHubProcessCluster.StartAsync(engine, servers);
        using SimulatedDeviceFleet fleet = new(cluster);
        foreach (bool leads in (bool[])[false, true])
        {
            NodeProcess leader = await cluster.LeaderAsync();
            NodeProcess owner = leads ? leader : cluster.Except(leader)[0];
            NodeProcess[] others = cluster.Except(owner);
            DeviceCommand command = new($"device-{leads}");
            await fleet.ConnectAsync(command.Device, owner);
            int refusals = await cluster.CountRequestsAsync(StoreReceipt, CatgaErrorCodes.Fenced);
            Assert.True(await owner.PostAsync("/gate/close"));
            Task<string> sending = fleet.SendAsync(command, others[0]);
            await Poll.UntilAsync("the handler is held", async () => await owner.GetAsync("/gate") == "1");

            long start = Stopwatch.GetTimestamp();
            if (isKilled)
                await owner.KillAsync();
            else
                owner.Pause();
            DeviceWebSocketClient moved = await fleet.ConnectAsync(command.Device, others[1]);
            double seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
            Assert.Equal(SimulatedDeviceFleet.Acknowledged, await fleet.SendAsync(new(command.Device), others[0]));
            Report($"{engine}: {(leads ? "the leader" : "a follower")} is {(isKilled ? "killed" : "frozen")}; "
                + $"the device is claimed after {seconds:0.00} s; the held command: {await sending}");
            await ResumeAsync(cluster, owner, isKilled);

            // Only the new owner may have stored a receipt. On PostgreSQL, the sender repeats the command there.
            int repeats = moved.Received.Count(each => each.Text == command.Text);
            Assert.InRange((await fleet.CountReceiptsAsync()).GetValueOrDefault(command.Text), 0, int.Min(repeats, 1));
            if (engine == Engine.Raft && !isKilled)
                Assert.Equal(refusals + 1, await cluster.CountRequestsAsync(StoreReceipt, CatgaErrorCodes.Fenced));
            Assert.Equal(SimulatedDeviceFleet.Acknowledged, await fleet.SendAsync(command, owner));
            await fleet.VerifyAsync();
        }
    }

    private static async Task ResumeAsync(DeviceHubProcessCluster cluster, NodeProcess owner, bool isKilled)
    {
        if (isKilled)
            owner.Start();
        else
            owner.Resume();
        await cluster.LeaderAsync();
        Assert.True(await owner.PostAsync("/gate/open"));
        await Poll.UntilAsync("the held handler has ended", async () => await owner.GetAsync("/gate") == "0");
    }

    private static async Task SendFromEveryNodeAsync(DeviceHubProcessCluster cluster, SimulatedDeviceFleet fleet, DeviceWebSocketClient[] devices)
    {
        List<int> lookups = [await cluster.CountRequestsAsync(FindHolder)];
        for (int wave = 1; wave <= 2; wave++)
        {
            long start = Stopwatch.GetTimestamp();
            await Parallel.ForEachAsync(
                devices.SelectMany(_ => cluster.Nodes, (device, node) => (device.Device, Node: node)),
                new ParallelOptions { MaxDegreeOfParallelism = Senders, CancellationToken = TestToken },
                async (each, _) => Assert.Equal(SimulatedDeviceFleet.Acknowledged, await fleet.SendAsync(new(each.Device), each.Node)));
            lookups.Add(await cluster.CountRequestsAsync(FindHolder));
            Report($"Wave {wave}: {devices.Length * cluster.Nodes.Count} commands take "
                + $"{Stopwatch.GetElapsedTime(start).TotalSeconds:0.0} s and {lookups[^1] - lookups[^2]} lookups at the leader");
        }

        Assert.True(lookups[1] > lookups[0], "The lookups are not counted.");
        Assert.Equal(lookups[1], lookups[2]);
        Assert.All(devices, device => Assert.Equal(2 * cluster.Nodes.Count, device.Received.Count));
        foreach (NodeProcess node in cluster.Nodes)
            Assert.Equal("503 catga.no_owner", await fleet.SendAsync(new("offline"), node));
    }

    private async Task<DeviceWebSocketClient[]> ConnectAsync(DeviceHubProcessCluster cluster, SimulatedDeviceFleet fleet, int count)
    {
        // The first claim waits for the grace period of the new leader.
        await fleet.ConnectAsync("first", cluster.Nodes[0]);
        long start = Stopwatch.GetTimestamp();
        DeviceWebSocketClient[] devices = await Task.WhenAll(
            Enumerable.Range(0, count).Select(number => fleet.ConnectAsync($"device-{number}", Choose(cluster.Nodes))));
        Report($"{count} devices connect in {Stopwatch.GetElapsedTime(start).TotalSeconds:0.0} s");
        return devices;
    }

    /// <summary>Moves a device to another node, and measures the time until a command arrives there.</summary>
    private async Task<(DeviceWebSocketClient Moved, double Seconds)> ReconnectAsync(
        DeviceHubProcessCluster cluster, SimulatedDeviceFleet fleet, DeviceWebSocketClient old, bool hasHangingCommand)
    {
        // The sender now remembers the old owner.
        NodeProcess sender = Choose(cluster.Nodes);
        Assert.Equal(SimulatedDeviceFleet.Acknowledged, await fleet.SendAsync(new(old.Device), sender));
        old.Silence();
        List<Task<string>> commands = [];
        if (hasHangingCommand)
        {
            int before = old.Received.Count;
            commands.Add(fleet.SendAsync(new(old.Device), sender));
            await Poll.UntilAsync("the command hangs", () => old.Received.Count > before);
        }

        long start = Stopwatch.GetTimestamp();
        DeviceWebSocketClient moved = fleet.Open(old.Device, Choose(cluster.Except(old.Node)));
        Assert.True(await moved.Ready.WaitAsync(TestToken));
        Assert.Equal(SimulatedDeviceFleet.Acknowledged, await fleet.SendAsync(new(old.Device), sender));

        await Task.WhenAll([.. commands, old.Closed]).WaitAsync(TimeSpan.FromMinutes(1), TestToken);
        return (moved, Stopwatch.GetElapsedTime(start, moved.Received.First().At).TotalSeconds);
    }

    private async Task RestartUnderLoadAsync(
        DeviceHubProcessCluster cluster, SimulatedDeviceFleet fleet, DeviceWebSocketClient[] devices, IReadOnlyList<NodeProcess> restarted)
    {
        using CancellationTokenSource sending = new(), reconnecting = new();
        ConcurrentQueue<string> outcomes = new();
        Task[] clients = [.. devices.Select((_, index) => KeepConnectedAsync(cluster, fleet, devices, index, reconnecting.Token))];
        Task[] senders = [.. Enumerable.Range(0, Senders).Select(async _ =>
        {
            while (!sending.IsCancellationRequested)
            {
                outcomes.Enqueue(await fleet.SendAsync(new(Choose(devices).Device), Choose(cluster.Nodes)));
                await Poll.LastAsync(TimeSpan.FromMilliseconds(10));
            }
        })];
        try
        {
            foreach (NodeProcess node in restarted)
            {
                int sent = outcomes.Count;
                await Poll.UntilAsync("commands flow", () => outcomes.Count > sent + devices.Length);
                await RestartAsync(cluster, node, devices);
            }

            await sending.CancelAsync();
            await Task.WhenAll(senders);
            Report($"The commands during the restarts: {SimulatedDeviceFleet.Summarize(outcomes)}");
            await fleet.VerifyAsync();

            // A caller repeats a command whose outcome is unknown, and every device is reachable again.
            await Parallel.ForEachAsync(
                fleet.Unknown.Concat(devices.Select(device => new DeviceCommand(device.Device))),
                new ParallelOptions { MaxDegreeOfParallelism = Senders, CancellationToken = TestToken },
                async (command, _) => Assert.Equal(SimulatedDeviceFleet.Acknowledged, await fleet.SendAsync(command, Choose(cluster.Nodes))));
        }
        finally
        {
            await Task.WhenAll(sending.CancelAsync(), reconnecting.CancelAsync());
            await Task.WhenAll([.. clients, .. senders]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task RestartAsync(DeviceHubProcessCluster cluster, NodeProcess node, DeviceWebSocketClient[] devices)
    {
        bool leads = node == await cluster.LeaderAsync();
        DeviceWebSocketClient[] before = [.. devices];
        long start = Stopwatch.GetTimestamp();
        await node.TerminateAsync();
        double stopped = Stopwatch.GetElapsedTime(start).TotalSeconds;
        node.Start();
        await Poll.UntilAsync("all devices are connected", () =>
            devices.All(device => device.Ready.IsCompleted && !device.Closed.IsCompleted));

        Report($"{(leads ? "The leader" : "A follower")} with {before.Count(device => device.Node == node)} devices stops "
            + $"in {stopped:0.0} s; {devices.Except(before).Count()} devices have reconnected after "
            + $"{Stopwatch.GetElapsedTime(start).TotalSeconds:0.0} s");
        await cluster.LeaderAsync();
    }

    private async Task KeepConnectedAsync(
        DeviceHubProcessCluster cluster, SimulatedDeviceFleet fleet, DeviceWebSocketClient[] devices, int index, CancellationToken cancellationToken)
    {
        while (true)
        {
            await devices[index].Closed.WaitAsync(cancellationToken);
            await Poll.LastAsync(TimeSpan.FromMilliseconds(100));
            devices[index] = fleet.Open(devices[index].Device, Choose(cluster.Nodes));
        }
    }

    private T Choose<T>(IReadOnlyList<T> choices)
    {
        lock (_random)
            return choices[_random.Next(choices.Count)];
    }
}
