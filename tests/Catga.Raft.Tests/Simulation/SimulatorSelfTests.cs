namespace Catga.Raft.Tests.Simulation;

/// <summary>Checks that the simulator is deterministic, and that its linearizability check is correct.</summary>
public sealed class SimulatorSelfTests
{
    [Fact]
    public void The_same_seed_produces_the_same_history()
    {
        Assert.Equal(Story(seed: 42), Story(seed: 42));
        Assert.NotEqual(Story(seed: 42), Story(seed: 43));
    }

    [Fact]
    public void The_command_printed_for_a_violation_replays_the_same_history()
    {
        SimulatedCluster history = new(seed: 7, nodes: 5, FaultProfile.Fog);
        string[] arguments = history.ReplayCommand(TimeSpan.FromSeconds(30)).Split(' ')[1..];

        SimulationOptions options = SimulationOptions.Parse(arguments);

        Assert.Equal(7, options.Seed);
        Assert.Equal(5, options.Nodes);
        Assert.Equal([FaultProfile.Fog], options.Profiles);
        Assert.Equal(TimeSpan.FromSeconds(30), options.Duration);
    }

    [Theory]
    [InlineData("--seed", "1")]
    [InlineData("--nodes", "4")]
    [InlineData("--profile", "sunshine")]
    [InlineData("--seeds", "many")]
    [InlineData("--seeds")]
    [InlineData("--speed", "1")]
    public void Invalid_simulation_arguments_are_rejected(params string[] arguments)
    {
        Assert.Throws<FormatException>(() => SimulationOptions.Parse(arguments));
    }

    [Fact]
    public void Responses_that_one_sequential_order_explains_are_linearizable()
    {
        ClientOperation first = Counted(1, from: 0, to: 10, value: 1);
        ClientOperation lost = Asked(2, isRead: false, at: 5);
        ClientOperation read = Read(3, from: 20, to: 30, new CounterValue(2, 2));

        LinearizabilityChecker.Check([first, lost, read]);
    }

    [Fact]
    public void A_stale_read_is_not_linearizable()
    {
        ClientOperation first = Counted(1, from: 0, to: 10, value: 1);
        ClientOperation second = Counted(2, from: 11, to: 20, value: 2);
        ClientOperation stale = Read(3, from: 21, to: 30, new CounterValue(1, 1));

        Assert.Throws<InvariantViolationException>(() => LinearizabilityChecker.Check([first, second, stale]));
    }

    [Fact]
    public void A_read_of_a_write_that_later_disappears_is_not_linearizable()
    {
        ClientOperation lost = Asked(1, isRead: false, at: 0);
        ClientOperation seen = Read(2, from: 10, to: 20, new CounterValue(1, 1));
        ClientOperation gone = Read(3, from: 30, to: 40, default);

        Assert.Throws<InvariantViolationException>(() => LinearizabilityChecker.Check([lost, seen, gone]));
    }

    private static string Story(int seed)
    {
        SimulatedCluster cluster = new(seed, 3, FaultProfile.Storm, withTranscript: true);
        cluster.Run(TimeSpan.FromSeconds(2));
        return cluster.Story;
    }

    private static TimeSpan At(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private static ClientOperation Asked(long id, bool isRead, int at)
    {
        ClientOperation operation = new(id, key: 0, isRead, At(at));
        operation.Ask(At(at), new NodeId("a"));
        return operation;
    }

    private static ClientOperation Counted(long id, int from, int to, long value)
    {
        ClientOperation operation = Asked(id, isRead: false, from);
        operation.Return(At(to), new CounterValue(value, id));
        return operation;
    }

    private static ClientOperation Read(long id, int from, int to, CounterValue result)
    {
        ClientOperation operation = Asked(id, isRead: true, from);
        operation.Return(At(to), result);
        return operation;
    }
}
