using Catga.Cluster;
using Catga.Cluster.Forwarding.Receiving;
using Catga.Jobs;
using Catga.Testing.Clusters;
using Catga.Testing.Engines;
using Microsoft.Extensions.Time.Testing;

namespace Catga.Testing;

/// <summary>
/// An in-process cluster. The nodes are complete applications that need no ports or disk, and the test controls which
/// node is the leader.
/// </summary>
/// <remarks>The first node is the initial leader.</remarks>
public sealed class TestCluster : IAsyncDisposable
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan DefaultStep = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);

    private readonly SharedLog _log = new();
    private readonly NodeActivity _activity = new();
    private readonly RunningClock _clock;
    private readonly LostReplyTrigger _lostReply = new();
    private readonly List<TestNode> _nodes = [];
    private bool _isDisposed;

    private TestCluster() => _clock = new(_activity);

    /// <summary>
    /// The clock that all nodes share. It runs in real time, and <see cref="FakeTimeProvider.Advance"/> moves it
    /// forward.
    /// </summary>
    public FakeTimeProvider Clock => _clock.Time;

    /// <summary>The running nodes.</summary>
    public IReadOnlyList<TestNode> Nodes => [.. _nodes.Where(node => node.IsRunning)];

    /// <summary>The current leader.</summary>
    /// <exception cref="InvalidOperationException">The cluster has no leader.</exception>
    public TestNode Leader =>
        Nodes.FirstOrDefault(node => node.Node == _log.Leader)
        ?? throw new InvalidOperationException("The cluster has no leader.");

    /// <summary>The running nodes other than the leader.</summary>
    public IReadOnlyList<TestNode> Followers => [.. Nodes.Where(node => node.Node != _log.Leader)];

    /// <summary>The messages of all nodes.</summary>
    public RecordingMessageBus Messages => Nodes[0].Services.GetRequiredService<RecordingMessageBus>();

    /// <summary>All nodes, also those that were killed or stopped.</summary>
    internal IReadOnlyList<TestNode> AllNodes => _nodes;

    /// <summary>Starts a cluster.</summary>
    /// <param name="configure">Registers the application's services on each node.</param>
    /// <param name="nodes">The number of nodes, at least 1. Default: 3.</param>
    /// <param name="cancellationToken">Cancels startup.</param>
    /// <returns>The cluster, with its first node as the leader.</returns>
    public static async Task<TestCluster> StartAsync(
        Action<IServiceCollection> configure, int nodes = 3, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(configure);
        ArgumentOutOfRangeException.ThrowIfLessThan(nodes, 1);
        TestCluster cluster = new();
        try
        {
            FakeNode[] all =
                [.. Enumerable.Range(1, nodes).Select(number => new FakeNode(cluster._log, $"http://node{number}"))];
            ApplicationFactory applications = new(cluster, cluster._lostReply, cluster._activity, configure);
            cluster._nodes.AddRange(all.Select(node => new TestNode(node, applications.Create(node, all))));
            await Task.WhenAll(cluster._nodes.Select(node => node.Application.StartAsync(cancellationToken)))
                .ConfigureAwait(false);
            cluster._log.Elect(all[0]);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Makes a node the leader. The former leader continues as a follower.</summary>
    /// <param name="node">The node.</param>
    public void Elect(TestNode node)
    {
        ArgumentNullException.ThrowIfNull(node);
        _log.Elect(node.Node);
    }

    /// <summary>
    /// Terminates a node as if its process had been killed, so that it no longer responds. If it was the leader,
    /// another node takes over.
    /// </summary>
    /// <param name="node">The node.</param>
    public void Kill(TestNode node)
    {
        ArgumentNullException.ThrowIfNull(node);
        bool hasLed = _log.Leader == node.Node;
        node.Node.Die();
        if (hasLed)
            _log.Elect(_nodes.Find(other => other.IsRunning)?.Node);
    }

    /// <summary>Stops a node gracefully, as a deployment does, so that it transfers its keys and leadership.</summary>
    /// <param name="node">The node.</param>
    /// <returns>
    /// A task that completes when the node has stopped. Its background work has ten seconds to finish.
    /// </returns>
    public async Task StopAsync(TestNode node)
    {
        ArgumentNullException.ThrowIfNull(node);
        using CancellationTokenSource limit = new(StopTimeout);
        await node.Application.StopAsync(limit.Token).ConfigureAwait(false);

        // Unlike Kestrel, the test server does not wait for responses, such as those of the owners' last commands.
        if (node.Services.GetRequiredService<OwnedKeys>().HaveHandlers)
        {
            await node.Services.GetRequiredService<HostedNode>().Requests.WhenIdleAsync().WaitAsync(limit.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Kill(node);
    }

    /// <summary>
    /// Makes the nodes reload their task keys, and waits until each key is assigned to a node and its task has reached
    /// its first await. This method does not advance time.
    /// </summary>
    /// <remarks>
    /// It also waits for the tasks of killed nodes to end. A task that never awaits, or that ignores cancellation on a
    /// killed node, delays the result by five seconds.
    /// </remarks>
    /// <typeparam name="TTask">A task that was registered with <c>AddSingletonTasks</c>.</typeparam>
    /// <param name="timeout">How long to wait, in real time. Default: 30 seconds.</param>
    /// <returns>The node for each key of this task.</returns>
    /// <exception cref="TimeoutException">
    /// The keys are still moving, or the store rejects their fencing tokens.
    /// </exception>
    public Task<IReadOnlyDictionary<string, TestNode>> SpreadKeysAsync<TTask>(TimeSpan? timeout = null)
        where TTask : IKeyedTask => new KeyAssignmentWaiter(this, typeof(TTask)).RunAsync(timeout ?? DefaultTimeout);

    /// <summary>
    /// Kills the leader after it handles the next command of the given type. The changes are committed, but the
    /// response is lost.
    /// </summary>
    /// <typeparam name="TCommand">The type of the command.</typeparam>
    public void KillLeaderBeforeReplyTo<TCommand>() =>
        (_lostReply.Command, _lostReply.IsOfOwner) = (typeof(TCommand), false);

    /// <summary>
    /// Kills the owner of the key after it handles the next <c>[ForwardToOwner]</c> command of the given type. The
    /// changes are committed, but a sender on another node gets no response.
    /// </summary>
    /// <typeparam name="TCommand">The type of the command.</typeparam>
    public void KillOwnerBeforeReplyTo<TCommand>() =>
        (_lostReply.Command, _lostReply.IsOfOwner) = (typeof(TCommand), true);

    /// <summary>Advances time in steps until a condition is true, and waits for the nodes between the steps.</summary>
    /// <remarks>
    /// The clock stops for running requests, calls between nodes and key balancing. It continues after at most one
    /// second, because a handler can itself await the clock.
    /// </remarks>
    /// <param name="condition">The condition, which is checked after each step and its wait.</param>
    /// <param name="step">How far each step advances time. Default: one second.</param>
    /// <param name="timeout">
    /// How long to advance, in real time. Waiting for the nodes can take as long again. Default: 30 seconds.
    /// </param>
    /// <returns>A task that completes when the condition is true.</returns>
    /// <exception cref="TimeoutException">The condition did not become true.</exception>
    public Task RunUntilAsync(Func<bool> condition, TimeSpan? step = null, TimeSpan? timeout = null) =>
        new ClockAdvancer(this, _clock, _activity, timeout ?? DefaultTimeout, waitsForNodes: true)
            .RunAsync(condition, step ?? DefaultStep);

    /// <summary>Advances time in steps until a condition is true, without waiting for the nodes.</summary>
    /// <remarks>On a slow machine, their calls can time out. Prefer <see cref="RunUntilAsync"/>.</remarks>
    /// <param name="condition">The condition, which is checked after each step.</param>
    /// <param name="step">How far each step advances time. Default: one second.</param>
    /// <param name="timeout">How long to wait, in real time. Default: 30 seconds.</param>
    /// <returns>A task that completes when the condition is true.</returns>
    /// <exception cref="TimeoutException">The condition did not become true.</exception>
    public Task AdvanceUntilAsync(Func<bool> condition, TimeSpan? step = null, TimeSpan? timeout = null) =>
        new ClockAdvancer(this, _clock, _activity, timeout ?? DefaultTimeout, waitsForNodes: false)
            .RunAsync(condition, step ?? DefaultStep);

    /// <summary>Advances time to a job's next run, and waits for the run to finish.</summary>
    /// <param name="name">The job name. Default: the job whose next run is due first.</param>
    /// <param name="timeout">How long to wait, in real time. Default: 30 seconds.</param>
    /// <returns>The run, including its state and error.</returns>
    /// <exception cref="TimeoutException">The job does not exist, or its run did not finish in time.</exception>
    public Task<JobRun> RunNextJobAsync(string? name = null, TimeSpan? timeout = null) =>
        new NextJobWaiter(this, name, timeout ?? DefaultTimeout).RunAsync();

    /// <summary>Stops all nodes. Their background work has ten seconds to finish.</summary>
    /// <returns>A task that completes when the nodes have stopped.</returns>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, value: true))
            return;

        // Without a leader, no node hands its work over to another one that stops too.
        _log.Elect(leader: null);

        // Stop before disposing, or work could still use what the test removes next, such as its database. A node that
        // was killed or never started can fail to stop, which must not hide the result of the test.
        using CancellationTokenSource limit = new(StopTimeout);
        await Task.WhenAll(_nodes.Select(node => node.Application.StopAsync(limit.Token)))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (TestNode node in _nodes)
            await node.Application.DisposeAsync().ConfigureAwait(false);
        _clock.Dispose();
    }

    internal TestNode? Find(Uri address) => _nodes.Find(node => node.Node.Endpoint.Authority == address.Authority);
}
