using Catga.Cluster.DependencyInjection;
using Catga.Testing;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Testing;

/// <summary>Operators drain nodes, and move, pause and resume keys, on any node.</summary>
public sealed class NodeDrainAndKeyControlTests
{
    private const string Name = nameof(Reader);
    private const string Key = "feed-1";

    private readonly RecordingKeySource _feeds = new();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_drained_leader_hands_over_its_keys_and_its_leadership_until_it_is_resumed()
    {
        await using TestCluster cluster = await _feeds.StartAsync(keys: 6);
        (TestNode node, TestNode other) = (cluster.Leader, cluster.Followers[1]);

        (await other.Control().DrainNodeAsync(node.Name, TestToken)).GetValueOrThrow();
        (TestNode leader, int[] drained) = (cluster.Leader, await _feeds.CountAsync(cluster));
        NodeStatus status =
            (await other.Services.GetRequiredService<IClusterOperations>().GetStatusAsync(node.Name, TestToken)).Value;
        (await other.Control().ResumeNodeAsync(node.Name, TestToken)).GetValueOrThrow();

        Assert.NotSame(node, leader);
        Assert.True(status.IsDrained);
        Assert.Equal([[0, 3, 3], [2, 2, 2]], [drained, await _feeds.CountAsync(cluster)]);
    }

    [Fact]
    public async Task Leadership_is_not_handed_to_a_drained_node_and_one_that_is_elected_resigns()
    {
        await using TestCluster cluster = await _feeds.StartAsync(keys: 0);
        (TestNode drained, TestNode other) = (cluster.Followers[0], cluster.Followers[1]);
        IClusterCoordinator leader = cluster.Leader.Services.GetRequiredService<IClusterCoordinator>();
        (await other.Control().DrainNodeAsync(drained.Name, TestToken)).GetValueOrThrow();

        CatgaResult<Unit> named = await leader.HandOverAsync(drained.Name, TestToken);
        (await leader.HandOverAsync(cancellationToken: TestToken)).GetValueOrThrow();
        TestNode successor = cluster.Leader;
        cluster.Elect(drained);

        Assert.Equal(CatgaErrorCodes.Conflict, named.Error?.Code);
        Assert.Same(other, successor);
        await cluster.RunUntilAsync(() => cluster.Leader != drained);
    }

    [Fact]
    public async Task The_last_node_that_can_do_the_work_is_not_drained()
    {
        await using TestCluster cluster = await _feeds.StartAsync(keys: 6);
        foreach (TestNode node in cluster.Followers)
            (await node.Control().DrainNodeAsync(node.Name, TestToken)).GetValueOrThrow();

        CatgaResult<Unit> last = await cluster.Leader.Control().DrainNodeAsync(cluster.Leader.Name, TestToken);

        Assert.Equal(CatgaErrorCodes.Conflict, last.Error?.Code);
        Assert.Equal([6, 0, 0], (IEnumerable<int>)await _feeds.CountAsync(cluster));
    }

    [Fact]
    public async Task Concurrent_drains_leave_a_node_that_can_lead()
    {
        await using TestCluster cluster = await _feeds.StartAsync(keys: 0);

        TestNode[] nodes = [cluster.Leader, .. cluster.Followers];
        Task<CatgaResult<Unit>>[] drains = [.. nodes.Select(node => node.Control().DrainNodeAsync(node.Name, TestToken).AsTask())];

        Assert.Contains(await Task.WhenAll(drains), result => result.Error?.Code == CatgaErrorCodes.Conflict);
    }

    [Fact]
    public async Task Concurrent_drains_leave_a_node_for_a_task_that_the_leader_does_not_have()
    {
        SlowKeys keys = new();
        await using TestCluster cluster = await StartOnFollowersAsync(
            services => services.AddSingleton(keys).AddSingletonTasks<Reader, SlowKeys>());
        (TestNode first, TestNode second) = (cluster.Followers[0], cluster.Followers[1]);

        // While the nodes wait for their keys, the locks still list a drained one.
        keys.IsSlow = true;
        await cluster.RunUntilAsync(() => keys.Waiting >= 2);
        Task<CatgaResult<Unit>> draining = first.Control().DrainNodeAsync(first.Name, TestToken).AsTask();
        await Poll.UntilAsync("the first node is drained", async () =>
            (await first.Services.GetRequiredService<IClusterOperations>().GetStatusAsync(first.Name, TestToken)).Value.IsDrained);
        CatgaResult<Unit> refused = await second.Control().DrainNodeAsync(second.Name, TestToken);
        keys.Answer.SetResult();
        await draining;

        Assert.Equal(CatgaErrorCodes.Conflict, refused.Error?.Code);
        Assert.Equal(2, (await _feeds.CountAsync(cluster)).Sum());
    }

    [Fact]
    public async Task A_node_without_keys_is_not_drained_while_it_is_the_only_one_to_take_over_a_key()
    {
        await using TestCluster cluster = await StartOnFollowersAsync(static services => services.AddSingletonTasks<Reader>(["stubborn"]));
        Run run = _feeds.Find("stubborn");
        Task<CatgaResult<Unit>> first = cluster.Leader.Control().DrainNodeAsync(run.Node, TestToken).AsTask();
        await Poll.UntilAsync("the task is canceled", () => run.Cancelled.IsCancellationRequested);

        CatgaResult<Unit> second =
            await cluster.Leader.Control().DrainNodeAsync(cluster.Followers.Single(node => node.Name != run.Node).Name, TestToken);
        _feeds.GiveIn.SetResult();
        await first;

        Assert.Equal(CatgaErrorCodes.Conflict, second.Error?.Code);
        Assert.Equal(1, (await _feeds.CountAsync(cluster)).Sum());
    }

    [Fact]
    public async Task A_follower_is_not_drained_if_all_other_nodes_are()
    {
        await using TestCluster cluster = await _feeds.StartAsync(keys: 0);
        (TestNode first, TestNode second, TestNode last) = (cluster.Followers[0], cluster.Followers[1], cluster.Leader);
        foreach (TestNode node in (TestNode[])[first, second])
            (await node.Control().DrainNodeAsync(node.Name, TestToken)).GetValueOrThrow();
        cluster.Elect(first);

        Assert.Equal(CatgaErrorCodes.Conflict, (await last.Control().DrainNodeAsync(last.Name, TestToken)).Error?.Code);
    }

    [Fact]
    public async Task A_moved_key_stays_on_its_node_while_others_restore_the_balance()
    {
        await using TestCluster cluster = await _feeds.StartAsync(keys: 6);

        foreach (TestNode target in (TestNode[])[.. cluster.Nodes, cluster.Nodes[0]])
        {
            (await cluster.Followers[0].Control().MoveKeyAsync(Name, Key, target.Name, TestToken)).GetValueOrThrow();

            Assert.Equal([2, 2, 2], (IEnumerable<int>)await _feeds.CountAsync(cluster));
            Assert.Equal(target.Name, _feeds.Find(Key).Node);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_paused_key_starts_nowhere_until_it_is_resumed_even_if_its_node_is_killed(bool hasStore)
    {
        await using TestCluster cluster = await _feeds.StartAsync(keys: 6, hasStore);
        Run run = _feeds.Find(Key);

        (await cluster.Leader.Control().PauseKeyAsync(Name, Key, TestToken)).GetValueOrThrow();
        bool isCancelled = run.Cancelled.IsCancellationRequested;
        await cluster.SpreadKeysAsync<Reader>();
        int starts = _feeds.Starts.Count(each => each.Key == Key);
        cluster.Kill(cluster.Nodes.Single(node => node.Name == run.Node));
        await cluster.PassAsync(steps: 2, secondsEach: 60);

        Assert.True(isCancelled);
        Assert.Equal((starts, 5), (_feeds.Starts.Count(each => each.Key == Key), _feeds.Running.Length));
        (await cluster.Leader.Control().ResumeKeyAsync(Name, Key, TestToken)).GetValueOrThrow();
        await Poll.UntilAsync("the key runs", () => _feeds.Running.Length == 6);
    }

    [Fact]
    public async Task A_node_that_has_not_read_the_pause_yet_does_not_confirm_a_resume()
    {
        SlowFences fences = new();
        _feeds.Keys = [Key];
        await using TestCluster cluster = await TestCluster.StartAsync(
            services => services.AddCatga().AddSingleton(_feeds).AddSingleton<IKeyFences>(fences).AddSingletonTasks<Reader, RecordingKeySource>(),
            nodes: 1,
            cancellationToken: TestToken);
        await cluster.RunUntilAsync(() => fences.IsAsked);

        Task<CatgaResult<Unit>> early = cluster.Leader.Control().ResumeKeyAsync(Name, Key, TestToken).AsTask();
        await cluster.RunUntilAsync(() => early.IsCompleted, TimeSpan.FromMilliseconds(250));
        fences.Answer.SetResult();

        Assert.Contains("waiting for the store", (await early).Error?.Message, StringComparison.Ordinal);
        (await cluster.Leader.Control().ResumeKeyAsync(Name, Key, TestToken)).GetValueOrThrow();
        await Poll.UntilAsync("the key runs", () => _feeds.Running.Length == 1);
    }

    [Fact]
    public async Task Unknown_names_and_a_drained_target_are_refused_and_change_nothing()
    {
        await using TestCluster cluster = await _feeds.StartAsync(keys: 6);
        (IClusterControl control, string drained) = (cluster.Leader.Control(), cluster.Followers[0].Name);
        (await control.DrainNodeAsync(drained, TestToken)).GetValueOrThrow();
        await cluster.SpreadKeysAsync<Reader>();
        int starts = _feeds.Starts.Count;

        CatgaResult<Unit>[] unknown =
        [
            await control.DrainNodeAsync("nobody", TestToken),
            await control.MoveKeyAsync(Name, Key, "nobody", TestToken),
            await control.MoveKeyAsync(Name, "no key", cluster.Leader.Name, TestToken),
            await control.MoveKeyAsync("no task", Key, cluster.Leader.Name, TestToken),
            await control.PauseKeyAsync(Name, "no key", TestToken),
            await control.ResumeKeyAsync("no task", Key, TestToken),
        ];
        CatgaResult<Unit> toDrained = await control.MoveKeyAsync(Name, Key, drained, TestToken);
        await cluster.SpreadKeysAsync<Reader>();

        Assert.All(unknown, result => Assert.Equal(CatgaErrorCodes.NotFound, result.Error?.Code));
        Assert.Equal(CatgaErrorCodes.Conflict, toDrained.Error?.Code);
        Assert.Equal(starts, _feeds.Starts.Count);
    }

    private async Task<TestCluster> StartOnFollowersAsync(Action<IServiceCollection> addTask)
    {
        int started = 0;
        TestCluster cluster = await TestCluster.StartAsync(
            services =>
            {
                services.AddCatga().AddSingleton(_feeds);
                if (++started > 1)
                    addTask(services);
            },
            cancellationToken: TestToken);
        await cluster.SpreadKeysAsync<Reader>();
        return cluster;
    }

    private sealed class SlowKeys : IKeySource
    {
        private int _waiting;

        public bool IsSlow { get; set; }

        public int Waiting => Volatile.Read(ref _waiting);

        public TaskCompletionSource Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task<IEnumerable<string>> ListKeysAsync(CancellationToken cancellationToken)
        {
            if (IsSlow)
            {
                Interlocked.Increment(ref _waiting);
                await Answer.Task.WaitAsync(cancellationToken);
            }

            return ["a", "b"];
        }
    }

    /// <summary>A store in which an earlier process paused the key. It responds only when the test allows it.</summary>
    private sealed class SlowFences : IKeyFences
    {
        private volatile bool _isPaused = true;
        private volatile bool _isAsked;

        public TaskCompletionSource Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsAsked => _isAsked;

        public async Task<CatgaError?> RaiseAsync(KeyFence fence, CancellationToken cancellationToken)
        {
            CatgaError? refusal = _isPaused ? KeyFence.PausedError : null;
            _isAsked = true;
            await Answer.Task.WaitAsync(cancellationToken);
            return refusal;
        }

        public Task RemoveAsync(KeyFence fence, CancellationToken cancellationToken)
        {
            _isPaused = false;
            return Task.CompletedTask;
        }
    }
}
