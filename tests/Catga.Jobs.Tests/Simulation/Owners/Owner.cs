using Catga.Cluster;

namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>The in-memory state of one period of ownership.</summary>
internal abstract class Owner(OwnerNode node)
{
    internal OwnerNode Node => node;

    internal string Key { get; private set; } = "";

    internal long Token { get; private set; }

    internal CancellationToken Lost { get; private set; }

    public override string ToString() => $"{Key} on {node} with the token {Token}";

    protected void Begin(Ledger ledger, string key, FencingToken token, CancellationToken cancellationToken)
    {
        (Key, Token, Lost) = (key, token.Value, cancellationToken);
        ledger.Begin(this);
    }
}

/// <summary>A keyed task that sometimes fails, and sends commands to devices under its own fence.</summary>
internal sealed class Feed(OwnerScenario scenario, OwnerNode node) : Owner(node), IKeyedTask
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

/// <summary>The connection of a device, as the endpoint that has accepted it sees it.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1001", Justification = "The token source has no timer.")]
internal sealed class Connection(OwnerNode node, bool isTakeover) : Owner(node)
{
    private readonly CancellationTokenSource _closed = new();

    /// <summary>Whether an earlier connection of the device still had a claim when this one was opened.</summary>
    internal bool IsTakeover => isTakeover;

    internal bool HasEnded { get; private set; }

    internal async Task RunAsync(Ledger ledger, string key)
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
