namespace Catga.Cluster;

/// <summary>Reports which node handled a request.</summary>
/// <remarks>One instance serves the whole container.</remarks>
public sealed class HandlingNodes
{
    private readonly CommandScope _commands;

    /// <summary>Creates an instance for tests that is not connected to a cluster.</summary>
    public HandlingNodes() => _commands = new();

    internal HandlingNodes(CommandScope commands) => _commands = commands;

    /// <summary>Starts observing the requests that the caller sends after this call.</summary>
    /// <returns>The trace, which is complete once the requests have returned.</returns>
    public HandlingTrace Watch()
    {
        HandlingTrace trace = new();
        _commands.Context = _commands.Context with { Trace = trace };
        return trace;
    }

    internal void Record(string nodeId)
    {
        if (_commands.Context.Trace is { } trace)
            trace.NodeId = nodeId;
    }
}

/// <summary>Identifies the node that handled a request.</summary>
public sealed class HandlingTrace
{
    private volatile string? _nodeId;

    /// <summary>The name of the node that handled the last request for the leader or for an owner.</summary>
    /// <value>Null if there was no such request, or if the node is unknown.</value>
    public string? NodeId
    {
        get => _nodeId;
        internal set => _nodeId = value;
    }
}
