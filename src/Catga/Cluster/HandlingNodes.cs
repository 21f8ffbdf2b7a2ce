namespace Catga.Cluster;

/// <summary>Tells which node has handled a request.</summary>
/// <remarks>One instance serves the whole container.</remarks>
public sealed class HandlingNodes
{
    private readonly CommandScope _commands;

    /// <summary>Creates an object that no cluster reports to, for tests.</summary>
    public HandlingNodes() => _commands = new();

    internal HandlingNodes(CommandScope commands) => _commands = commands;

    /// <summary>Starts to observe the requests that the caller sends from now on.</summary>
    /// <returns>The result, which is complete when the requests have been answered.</returns>
    public HandlingTrace Watch()
    {
        HandlingTrace trace = new();
        _commands.Context = _commands.Context with { Trace = trace };
        return trace;
    }

    internal void Note(string nodeId)
    {
        if (_commands.Context.Trace is { } trace)
            trace.NodeId = nodeId;
    }
}

/// <summary>The node that has handled a request.</summary>
public sealed class HandlingTrace
{
    private volatile string? _nodeId;

    /// <summary>The name of the node that handled the last request of the leader.</summary>
    /// <value>Null when there was no such request, or when it is not known who handled it.</value>
    public string? NodeId
    {
        get => _nodeId;
        internal set => _nodeId = value;
    }
}
