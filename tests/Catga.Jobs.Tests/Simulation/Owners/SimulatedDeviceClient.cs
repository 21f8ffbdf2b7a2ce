namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>A client that connects to any node, and connects again when its newest connection ends.</summary>
internal sealed class SimulatedDeviceClient(KeyOwnerScenario scenario, string key)
{
    private readonly List<Connection> _connections = [];

    internal string Key => key;

    /// <summary>The newest connection; null while the device is offline.</summary>
    internal Connection? Current => _connections.LastOrDefault();

    internal async Task RunAsync()
    {
        Connect();
        while (true)
        {
            await scenario.World.PassAsync(scenario.World.UpTo(2));
            if (Current is { HasEnded: true } or { Node.IsDead: true })
                Connect();
        }
    }

    /// <summary>Opens a connection, and leaves the earlier ones open.</summary>
    internal void Connect()
    {
        if (scenario.ChooseAwake() is not { } node)
            return;

        scenario.World.Note($"{key} connects to {node}");
        _connections.RemoveAll(each => each.HasEnded || each.Node.IsDead);
        _connections.Add(new(node, isTakeover: _connections.Exists(each => each.Token > 0)));
        _ = _connections[^1].RunAsync(scenario.Ledger, key);
    }

    internal void Disconnect()
    {
        scenario.World.Note($"{key} disconnects");
        _connections.ForEach(each => _ = each.CloseAsync());
        _connections.Clear();
    }
}
