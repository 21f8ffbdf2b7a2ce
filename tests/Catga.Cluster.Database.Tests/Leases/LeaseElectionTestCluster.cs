using System.Data.Common;
using System.Net.Sockets;
using Catga.Cluster.Leases;
using Catga.Cluster.Engines;
using Catga.TestKit.Clocks;

namespace Catga.Cluster.Database.Tests.Leases;

/// <summary>
/// Nodes that share a real store. The test advances their clock, and runs each node's election passes.
/// </summary>
internal sealed class LeaseElectionTestCluster
{
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, long> _terms = [];

    /// <summary>Creates nodes with the names a, b and so on.</summary>
    /// <param name="stores">A connection to the same store for each node.</param>
    public LeaseElectionTestCluster(params ILeaseStore[] stores)
        : this(stores, static (_, node) => node)
    {
    }

    /// <summary>Creates nodes with the names a, b and so on.</summary>
    /// <param name="stores">A connection to the same store for each node.</param>
    /// <param name="describe">Changes what the node with an index tells the others.</param>
    public LeaseElectionTestCluster(ILeaseStore[] stores, Func<int, NodeDescription, NodeDescription> describe) => Voters =
    [
        .. stores.Select((store, index) =>
        {
            FaultInjectingLeaseStore connection = new(store);
            string name = $"{(char)('a' + index)}";
            NodeDescription self = new() { NodeId = name, Endpoint = $"http://{name}", Machine = name };
            LeaseLeaderElector node = new(connection, new LeaseAcquisitionPolicy(describe(index, self), Lease), Clock, () => { });
            return new Voter(name, node, connection);
        }),
    ];

    public FakeTimeProvider Clock { get; } = new();

    public IReadOnlyList<Voter> Voters { get; }

    /// <summary>The interval between a node's passes.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Advances the clock, and runs the passes of each node.</summary>
    /// <param name="duration">How far to advance the clock.</param>
    /// <param name="except">A node that runs no pass, because its process is frozen.</param>
    public async Task PassAsync(TimeSpan duration, Voter? except = null)
    {
        for (TimeSpan passed = TimeSpan.Zero; passed < duration; passed += PollInterval)
        {
            Clock.Advance(PollInterval);
            foreach (Voter voter in Voters.Where(voter => voter != except && !voter.HasEnded))
                await voter.PollAsync();
            CheckLeaders();
        }
    }

    /// <summary>Lets time pass until a node leads.</summary>
    public async Task<Voter> ElectAsync(Voter? except = null)
    {
        for (int second = 0; second < 3 * Lease.TotalSeconds; second++)
        {
            await PassAsync(TimeSpan.FromSeconds(1), except);
            if (Voters.FirstOrDefault(voter => voter != except && voter.Leadership is not null) is { } leader)
                return leader;
        }

        throw new InvalidOperationException("No node leads.");
    }

    // The engine's invariants: there are never two leaders, and terms only increase.
    private void CheckLeaders()
    {
        Voter[] leaders = [.. Voters.Where(voter => voter is { HasEnded: false, Leadership: not null })];
        Assert.True(leaders.Length <= 1, $"These nodes lead at the same time: {string.Join(", ", leaders.Select(one => one.Name))}");
        if (leaders is not [var leader])
            return;
        long term = leader.Leadership!.Value.Term;
        Assert.All(_terms.Where(other => other.Key != leader.Name), other => Assert.True(other.Value < term));
        _terms[leader.Name] = term;
    }
}

/// <summary>A node, and its connection to the store.</summary>
internal sealed record Voter(string Name, LeaseLeaderElector Node, FaultInjectingLeaseStore Store)
{
    public EngineLeadership? Leadership => Node.Leadership;

    /// <summary>Whether the process has exited. It then runs no pass, and its leadership is ignored.</summary>
    public bool HasEnded { get; set; }

    /// <summary>Runs one pass of the node. The pass may fail, which the engine expects.</summary>
    public async Task PollAsync()
    {
        try
        {
            await Node.PollAsync(TestContext.Current.CancellationToken);
        }
        catch (Exception failure) when (failure is IOException or TimeoutException or DbException or SocketException)
        {
            // The next pass tries again.
        }
    }
}
