namespace Catga.Forward.Load.Node;

/// <summary>The paths that a benchmark node serves, in addition to the cluster's endpoints.</summary>
internal static class NodePaths
{
    public const string Status = "/status";
    public const string Load = "/load";
    public const string Claim = "/claim";

    /// <summary>How many requests this node has sent to the leader for forwarded commands.</summary>
    public const string LeaderRequests = "/leader-requests";

    /// <summary>Reads the whole body and returns a constant response.</summary>
    public const string Bare = "/bare";

    /// <summary>The same command through a minimal API: JSON to objects and back, without Catga.</summary>
    public const string Typed = "/typed";

    /// <summary>Sends the command that writes to the store, as an application does for its clients.</summary>
    public const string Write = "/write";

    /// <summary>The size of the managed heap after a full collection.</summary>
    public const string Heap = "/heap";
}
