using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Runtime;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Logging;

namespace Catga.Raft.Tests.Hosting.Fakes;

/// <summary>Nodes in one process, on a hub.</summary>
internal sealed class InProcessRaftCluster : IAsyncDisposable
{
    private readonly string[] _members;

    private InProcessRaftCluster(string[] members)
    {
        _members = members;
        Nodes = [.. members.Select(name => new InProcessRaftNode(this, name))];
    }

    public InMemoryPeerNetwork InMemoryHub { get; } = new();

    public PausableClock Clock { get; } = new(BootClock.Best);

    public List<InProcessRaftNode> Nodes { get; }

    /// <summary>Configures the options of all nodes, except their names and endpoints.</summary>
    public Action<RaftHostOptions> Options { get; set; } = _ => { };

    public NodeLogRecorder Log { get; } = new();

    public InProcessRaftNode this[string name] => Nodes.Single(node => node.Name == name);

    public InProcessRaftNode? Leader => Nodes.FirstOrDefault(node => node.IsRunning && node.Host.Leadership is not null);

    public static InProcessRaftCluster Of(params string[] members) => new(members);

    public static async Task<InProcessRaftCluster> StartAsync(Action<RaftHostOptions>? options = null, params string[] members)
    {
        InProcessRaftCluster cluster = Of(members is [] ? ["a", "b", "c"] : members);
        cluster.Options = options ?? cluster.Options;
        foreach (InProcessRaftNode node in cluster.Nodes)
            await node.StartAsync();
        await cluster.LeaderAsync();
        return cluster;
    }

    public void Configure(RaftHostOptions options)
    {
        foreach (string name in _members)
            options.Members.Add(new Uri($"http://{name}:5001"));
        Options(options);
    }

    public InProcessRaftNode Add(string name)
    {
        InProcessRaftNode node = new(this, name);
        Nodes.Add(node);
        return node;
    }

    public Task<InProcessRaftNode> LeaderAsync() => Poll.UntilAsync(() => Leader, Describe);

    /// <summary>Retries a proposal until it is applied. Use it only if applying it twice is harmless.</summary>
    public async Task<ProposalOutcome.Applied> WriteAsync(string line)
    {
        ProposalOutcome? outcome = null;
        await Poll.UntilAsync(
            () => Leader is not null, Describe);
        while (outcome is not ProposalOutcome.Applied)
            outcome = await (await LeaderAsync()).ProposeAsync(line, TestContext.Current.CancellationToken);
        return (ProposalOutcome.Applied)outcome;
    }

    public Task HaveAsync(params string[] lines) => Poll.UntilAsync(
        () => Nodes.Where(node => node.IsRunning).All(node => node.State.Lines.SequenceEqual(lines)), Describe);

    public string Describe() => string.Join(
        "\n",
        [
            .. Nodes.Where(node => node.IsRunning).Select(node => $"{node.Status} lines: {string.Join(' ', node.State.Lines)}"),
            .. InMemoryHub.Refusals.Distinct(),
            .. Log.Lines.Distinct().TakeLast(60),
        ]);

    public ILogger<RaftHost> LoggerFor(string name) => Log.For<RaftHost>($"{name}: ");

    public async ValueTask DisposeAsync()
    {
        foreach (InProcessRaftNode node in Nodes)
        {
            node.State.Gate.Set();
            await node.DisposeAsync();
        }

        InMemoryHub.Dispose();
        Clock.Dispose();
    }
}
