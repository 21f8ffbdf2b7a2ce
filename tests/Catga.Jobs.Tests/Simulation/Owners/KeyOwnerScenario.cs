using Catga.Cluster;
using Catga.Inbox;
using Catga.Jobs.Tests.Simulation.Clusters;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>
/// Sends and enqueues commands for keyed tasks and claims while nodes are killed, paused, partitioned, stopped and added,
/// leaders change, and devices reconnect. The election, the network and the store are models; the rest is the product's
/// code.
/// </summary>
internal sealed class KeyOwnerScenario : ClusterScenario<KeyOwnerSimulatedNode>
{
    private const int Faults = 12;
    private const int MostNodes = 5;
    private const int MostSends = 3;

    private int _names;

    internal KeyOwnerScenario(SimulationContext world, SimulationCoverageStatistics<KeyOwnerCoverageCounter> tally)
        : base(world)
    {
        (Tally, Ledger) = (tally, new(world, tally));
        Runs = new(world, Ledger, tally);
        Devices = [.. Enumerable.Range(1, 4).Select(number => new SimulatedDeviceClient(this, $"device{number}"))];
    }

    internal SimulationCoverageStatistics<KeyOwnerCoverageCounter> Tally { get; }

    internal OwnershipInvariantChecker Ledger { get; }

    internal QueuedRunInvariantChecker Runs { get; }

    internal SimulatedDeviceClient[] Devices { get; }

    /// <summary>The replies in the store.</summary>
    internal Dictionary<InboxKey, object> Replies { get; } = [];

    /// <summary>The newest process of each name, even if it is dead.</summary>
    internal IEnumerable<KeyOwnerSimulatedNode> Members => Nodes.AsEnumerable().Reverse().DistinctBy(node => node.Name);

    /// <summary>Whether the keyed task has a step that loads its state.</summary>
    internal bool LoadsState => World.Seed % 2 == 1;

    internal bool HasFaults { get; private set; } = true;

    /// <summary>How often other nodes have asked the leader for the owner of a key.</summary>
    internal int Lookups { get; set; }

    private string[] Keys => [.. Feed.Keys, .. Devices.Select(device => device.Key)];

    internal override async Task RunAsync()
    {
        DeterministicRetryJitter.Seed(World.Seed);
        await base.RunAsync();
        Nodes.ForEach(node => node.RemoveMeters());
        while (ThreadPool.PendingWorkItemCount > 0)
            await Task.Yield();
    }

    internal KeyOwnerSimulatedNode? ChooseAwake() =>
        Alive.Where(node => node.IsAwake).ToArray() is { Length: > 0 } awake ? World.Choose(awake) : null;

    protected override async Task PlayAsync()
    {
        for (int count = 0; count < 3; count++)
            Add($"node{++_names}");
        Elect();
        Array.ForEach(Devices, device => _ = device.RunAsync());
        await World.PassAsync(TimeSpan.FromSeconds(5));
        (World.Slowness, World.Failures) = (World.Choose(0, 0.005, 0.03), World.Choose(0, 0.01, 0.05));
        _ = SendDuringFaultsAsync();
        _ = EnqueueDuringFaultsAsync();
        for (int fault = 0; fault < Faults; fault++)
        {
            await World.PassAsync(World.UpTo(World.Choose(1, 5, 15)));
            Disturb(World.Choose([.. Alive]));
        }

        World.Note("The faults end");
        (World.Slowness, World.Failures, HasFaults) = (0, 0, false);
        while (Leader is null || Alive.Any(node => !node.IsAwake || node.IsSeparated))
            await World.PassAsync(TimeSpan.FromSeconds(1));
        await World.PassAsync(TimeSpan.FromSeconds(20));
        await Runs.CheckRestAsync();
        await CheckRestAsync();
    }

    private void Disturb(KeyOwnerSimulatedNode node)
    {
        bool canSpare = Alive.Count(each => !each.IsStopping) > 2 && !node.IsStopping;
        switch (World.Next(8))
        {
            case 0 when canSpare:
                Kill(node);
                if (World.Chance(0.5))
                    Add(node.Name);
                break;
            case 1 when canSpare && node.IsAwake:
                _ = StopAsync(node);
                break;
            case 2 or 3 when node.IsAwake:
                Pause(node);
                break;
            case 4:
                _ = ReplaceLeaderAsync();
                break;
            case 5:
                node.Separate(World.UpTo(15));
                if (node == Leader && World.Chance(0.5))
                    _ = ReplaceLeaderAsync();
                break;
            case not 6 when Alive.Count() < MostNodes:
                Add($"node{++_names}");
                break;
            default:
                Array.ForEach(Devices, device => device.Connect());
                break;
        }
    }

    private void Add(string name)
    {
        Nodes.Add(new(this, name));
        Nodes[^1].Start();
    }

    private async Task SendDuringFaultsAsync()
    {
        while (HasFaults)
        {
            _ = ActAsClientAsync(new(World.Choose(Keys), World.NewId(), IsWrite: World.Chance(0.5)));
            if (World.Chance(0.08))
                World.Choose(Devices).Connect();
            else if (World.Chance(0.015))
                World.Choose(Devices).Disconnect();
            await World.PassAsync(World.UpTo(0.5));
        }
    }

    // The timers have only two keys, so that each of them fires several times.
    private async Task EnqueueDuringFaultsAsync()
    {
        while (HasFaults)
        {
            bool isTimer = World.Chance(0.4);
            string key = isTimer ? World.Choose(Feed.Keys[0], Devices[0].Key) : World.Choose(Keys);
            if (ChooseAwake() is { } node)
                _ = Runs.AddAsync(node, new(key, World.NewId(), IsWrite: World.Chance(0.8)), isTimer);
            await World.PassAsync(World.UpTo(4));
        }
    }

    // A client sends a command again if the outcome is unknown, or if it does not want to wait any longer.
    private async Task ActAsClientAsync(Order order)
    {
        for (int count = 0; count < MostSends && HasFaults && ChooseAwake() is { } node; count++)
        {
            Task<CatgaResult<long>> sending = Ledger.SendAsync(new(node, order));
            if (await Task.WhenAny(sending, World.PassAsync(World.UpTo(20))) == sending
                && (await sending).Error?.Code != ClusterErrorCodes.OutcomeUnknown)
            {
                return;
            }
        }
    }

    private async Task CheckRestAsync()
    {
        foreach (Send send in Ledger.Unanswered)
            World.Require(false, $"After the faults, {send} has no result.");

        // A device that reconnects while its old connection is open gets its commands within two seconds.
        Devices[0].Disconnect();
        Devices[1].Connect();
        await World.PassAsync(TimeSpan.FromSeconds(2));
        await Task.WhenAll(Keys.Select(AskOnAllNodesAsync));

        int lookups = Lookups;
        await Task.WhenAll(Keys.Where(key => OwnerOf(key) is not null).Select(AskOnAllNodesAsync));
        World.Require(Lookups == lookups, $"In a steady flow, the leader was asked for {Lookups - lookups} owners.");

        foreach (Order order in Ledger.Unconfirmed.Where(order => OwnerOf(order.Key) is not null))
        {
            Send resend = new(World.Choose([.. Alive]), order);
            CatgaResult<long> result = await Ledger.SendAsync(resend);
            World.Require(result.IsSuccess, $"After the faults, the resend {resend} returns {result}.");
        }
    }

    private KeyOwnerState? OwnerOf(string key) =>
        Array.Find(Devices, device => device.Key == key) is { } device ? device.Current : Ledger.NewestOf(key);

    private async Task AskOnAllNodesAsync(string key)
    {
        foreach (Send send in Alive.SelectMany(_ => (bool[])[true, false], (node, isWrite) => new Send(node, new(key, World.NewId(), isWrite))))
        {
            TimeSpan start = World.Time.Now;
            CatgaResult<long> result = await Ledger.SendAsync(send);
            World.Require(
                Feed.Keys.Contains(key) || OwnerOf(key) is not null
                    ? result.IsSuccess && result.Value == OwnerOf(key)!.Token
                    : result.Error?.Code == ClusterErrorCodes.NoOwner,
                $"After the faults, {send} returns {result}, but the owner is {OwnerOf(key)?.ToString() ?? "offline"}.");
            World.Require(World.Time.Now - start < TimeSpan.FromSeconds(0.5), $"After the faults, {send} takes {World.Time.Now - start}.");
        }
    }
}
