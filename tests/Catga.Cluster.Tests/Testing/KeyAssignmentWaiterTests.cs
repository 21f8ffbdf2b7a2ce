using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Locks;
using Catga.Store;
using Catga.Store.Adapters;
using Catga.Testing;
using Catga.TestKit.Logs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Tests.Testing;

/// <summary>Checks what a test can rely on when <c>SpreadKeysAsync</c> has returned.</summary>
public sealed class KeyAssignmentWaiterTests : IDisposable
{
    private readonly RecordingKeySource _feeds = new() { Keys = ["nyse"] };
    private readonly LogLineRecorder _log = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task The_first_node_that_is_ready_does_not_start_the_keys_of_the_others()
    {
        int created = 0;
        await using TestCluster cluster = await StartAsync(services => services
            .Configure<LockOptions>(options => options.TimeToLive = TimeSpan.FromMinutes(10))
            .AddSingleton(new LateKeys(created++ == 0 ? Task.CompletedTask : _feeds.GiveIn.Task))
            .AddSingletonTasks<Reader, LateKeys>());

        // A node needs one pass to join, and one to take keys.
        for (int round = 0; round < 2; round++)
            await Assert.ThrowsAsync<TimeoutException>(() => cluster.SpreadKeysAsync<Reader>(TimeSpan.FromMilliseconds(100)));
        _feeds.GiveIn.SetResult();
        await cluster.SpreadKeysAsync<Reader>();

        Assert.Equal(["node1", "node2", "node3"], _feeds.Starts.Select(run => run.Node).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_key_starts_without_a_backoff_when_the_leader_dies_after_storing_its_token()
    {
        int created = 0;
        _feeds.Keys = [];
        await using TestCluster cluster = await StartAsync(services =>
        {
            services.AddReplicatedStore().Configure<KeyedTaskOptions>(options => options.RetryDelay = TimeSpan.FromDays(1));
            if (created++ > 0)
                services.AddSingletonTasks<Reader, RecordingKeySource>();
        });
        TestNode leader = cluster.Leader;

        cluster.KillLeaderBeforeReplyTo<ChangeKeyFence>();
        _feeds.Keys = ["nyse"];
        await cluster.SpreadKeysAsync<Reader>();

        Assert.False(leader.IsRunning);
        Assert.DoesNotContain(_log.Lines, line => line.Contains("fencing token", StringComparison.Ordinal));
        Assert.Single(_feeds.Running);
    }

    [Fact]
    public async Task A_task_has_started_although_the_store_refused_its_token_at_first()
    {
        await using TestCluster cluster = await StartAsync(services => services
            .AddSingleton<IKeyFences>(new RefusingFences(refusals: 1))
            .Configure<KeyedTaskOptions>(options => options.RetryDelay = TimeSpan.FromMilliseconds(200))
            .AddSingletonTasks<Reader, RecordingKeySource>());

        await cluster.SpreadKeysAsync<Reader>();

        Assert.Single(_feeds.Running);
    }

    [Fact]
    public async Task A_key_whose_token_the_store_keeps_rejecting_is_reported()
    {
        await using TestCluster cluster = await StartAsync(services => services
            .AddSingleton<IKeyFences>(new RefusingFences(refusals: int.MaxValue))
            .AddSingletonTasks<Reader, RecordingKeySource>());
        await cluster.RunUntilAsync(() => _log.Lines.Any(line => line.Contains("acquired keys", StringComparison.Ordinal)));

        TimeoutException waiting = await Assert.ThrowsAsync<TimeoutException>(
            () => cluster.SpreadKeysAsync<Reader>(TimeSpan.FromMilliseconds(200)));

        Assert.Contains("The store has not accepted the fencing tokens of these keys: 'nyse'.", waiting.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_result_waits_until_the_task_of_a_killed_node_has_ended()
    {
        await using TestCluster cluster = await StartAsync(
            services => services.AddSingletonTasks<SlowToEnd>(["nyse"]).AddSingletonTasks<Reader, RecordingKeySource>());
        cluster.Kill((await cluster.SpreadKeysAsync<SlowToEnd>())["nyse"]);

        // The same passes move the keys of both tasks, so afterwards only the task of the killed node is left to wait
        // for.
        Task spreading = cluster.SpreadKeysAsync<SlowToEnd>();
        await cluster.SpreadKeysAsync<Reader>();
        await cluster.SpreadKeysAsync<Reader>();
        bool hasWaited = !spreading.IsCompleted;
        _feeds.GiveIn.SetResult();
        await spreading;

        Assert.True(hasWaited);
    }

    private Task<TestCluster> StartAsync(Action<IServiceCollection> configure) => TestCluster.StartAsync(
        services => configure(services.AddCatga().AddSingleton(_feeds).AddLogging(logging => logging.AddProvider(_log))),
        cancellationToken: TestContext.Current.CancellationToken);

    private sealed class LateKeys(Task ready) : IKeySource
    {
        public async Task<IEnumerable<string>> ListKeysAsync(CancellationToken cancellationToken)
        {
            await ready;
            return ["nyse", "lse", "tse"];
        }
    }

    private sealed class RefusingFences(int refusals) : IKeyFences
    {
        private int _calls;

        public Task<CatgaError?> RaiseAsync(KeyFence fence, CancellationToken cancellationToken) =>
            Task.FromResult(Interlocked.Increment(ref _calls) <= refusals ? CatgaError.Unavailable("The disk is full.") : null);

        public Task RemoveAsync(KeyFence fence, CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class SlowToEnd(RecordingKeySource feeds) : IKeyedTask
    {
        public async Task RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken)
        {
            await new TaskCompletionSource().Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await feeds.GiveIn.Task;
        }
    }
}
