using Catga.Testing.Engines;

namespace Catga.Testing;

/// <summary>Replaces the leader election engine, so that a test controls when this node is the leader.</summary>
/// <remarks>
/// Register it with <c>AddFakeEngine</c>. It needs no network or disk, and also supports the replicated store. For
/// tests with several nodes, use <see cref="TestCluster"/>.
/// </remarks>
public sealed class FakeEngine
{
    private const string OnlyEndpoint = "http://node1";

    private readonly SharedLog _log = new();

    /// <summary>Creates the engine. The node is not the leader.</summary>
    public FakeEngine() => Node = new FakeNode(_log, OnlyEndpoint);

    /// <summary>Whether the node is currently the leader.</summary>
    public bool IsLeader => Node.Leadership is not null;

    internal FakeNode Node { get; }

    /// <summary>Makes the node the leader of a new term. Singleton tasks start.</summary>
    public void BecomeLeader() => _log.Elect(Node);

    /// <summary>
    /// Ends the node's leadership. The leader's running handlers are canceled, and their outcome is unknown.
    /// </summary>
    public void LoseLeadership() => _log.Elect(leader: null);
}
