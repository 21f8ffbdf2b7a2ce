using Catga.Cluster;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>The in-memory state of one period of ownership.</summary>
internal abstract class KeyOwnerState(KeyOwnerSimulatedNode node)
{
    internal KeyOwnerSimulatedNode Node => node;

    internal string Key { get; private set; } = "";

    internal long Token { get; private set; }

    internal CancellationToken Lost { get; private set; }

    public override string ToString() => $"{Key} on {node} with the token {Token}";

    protected void Begin(OwnershipInvariantChecker ledger, string key, FencingToken token, CancellationToken cancellationToken)
    {
        (Key, Token, Lost) = (key, token.Value, cancellationToken);
        ledger.Begin(this);
    }
}

/// <summary>A keyed task that sometimes fails, and sends commands to devices under its own fence.</summary>
internal class Feed(KeyOwnerScenario scenario, KeyOwnerSimulatedNode node) : KeyOwnerState(node), IKeyedTask
{
    internal static readonly string[] Keys = ["feed1", "feed2", "feed3", "feed4"];

    public async Task RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken)
    {
        Begin(scenario.Ledger, key, fencingToken, cancellationToken);
        while (!scenario.World.Chance(scenario.World.Failures))
        {
            await Node.Clock.PassAsync(scenario.World.UpTo(10), cancellationToken);
            Order order = new(scenario.World.Choose(scenario.Devices).Key, scenario.World.NewId(), IsWrite: true);
            if (scenario.HasFaults)
                _ = scenario.Ledger.SendAsync(new(Node, order, this));
        }

        throw new IOException("The feed is down.");
    }
}

/// <summary>A feed that first loads the number of writes to its key. The load can be slow, fail, or ignore its token.</summary>
internal sealed class StatefulFeed(KeyOwnerScenario scenario, KeyOwnerSimulatedNode node) : Feed(scenario, node), IStatefulKeyedTask
{
    private readonly KeyOwnerScenario _scenario = scenario;

    /// <summary>The number of writes that this instance knows of; null until it has loaded that number.</summary>
    internal int? Writes { get; set; }

    public async Task LoadAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken)
    {
        SimulationContext world = _scenario.World;
        world.Note($"{key} is loading on {Node} with the token {fencingToken}");
        int stored = _scenario.Ledger.CountWrites(key);
        await Node.Clock.PassAsync(
            world.UpTo(_scenario.HasFaults ? world.Choose(0.01, 0.5, 3) : 0.01),
            world.Chance(0.5) ? cancellationToken : CancellationToken.None);
        if (world.Chance(world.Failures))
            throw new IOException("The state cannot be read.");

        Writes = stored;
        _scenario.Tally.Add(KeyOwnerCoverageCounter.Loads);
    }
}

/// <summary>The connection of a device, as the endpoint that has accepted it sees it.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1001", Justification = "The token source has no timer.")]
internal sealed class Connection(KeyOwnerSimulatedNode node, bool isTakeover) : KeyOwnerState(node)
{
    private readonly CancellationTokenSource _closed = new();

    /// <summary>Whether an earlier connection of the device still had a claim when this one was opened.</summary>
    internal bool IsTakeover => isTakeover;

    internal bool HasEnded { get; private set; }

    internal async Task RunAsync(OwnershipInvariantChecker ledger, string key)
    {
        try
        {
            await using KeyClaim claim = await Node.Services.GetRequiredService<IKeyClaims<Connection>>().ClaimAsync(key, this, _closed.Token);
            if (claim.Lost.IsCancellationRequested)
                return;

            Begin(ledger, key, claim.FencingToken, claim.Lost);
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(claim.Lost, _closed.Token);
            await Node.Clock.PassAsync(Timeout.InfiniteTimeSpan, either.Token);
        }
        catch (Exception failure) when (failure is OperationCanceledException or CatgaException)
        {
            // The device connects again if it still wants to.
        }
        finally
        {
            HasEnded = true;
        }
    }

    internal async Task CloseAsync()
    {
        await Node.ReachAsync(CancellationToken.None);
        await _closed.CancelAsync();
    }
}
