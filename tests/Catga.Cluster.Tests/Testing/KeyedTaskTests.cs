using Catga.Cluster.DependencyInjection;
using Catga.Store;
using Catga.Testing;
using Catga.TestKit.Logs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Tests.Testing;

public sealed class KeyedTaskTests : IDisposable
{
    private readonly RecordingKeySource _feeds = new();
    private readonly LogLineRecorder _log = new();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task Each_key_runs_once_in_its_own_scope_and_the_keys_are_spread_evenly()
    {
        await using TestCluster cluster = await StartAsync(Numbered(30));

        IReadOnlyDictionary<string, TestNode> keys = await cluster.SpreadKeysAsync<Reader>();

        Assert.Equal([10, 10, 10], keys.CountBy(key => key.Value).Select(node => node.Value));
        Assert.Equal(keys.Select(key => (key.Key, key.Value.Name)).Order(), _feeds.Running.Select(run => (run.Key, run.Node)).Order());
        Assert.Equal(30, _feeds.Running.Select(run => run.Services).Distinct().Count());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task When_the_leader_stops_only_its_keys_move_and_they_get_greater_tokens(bool isKilled)
    {
        await using TestCluster cluster = await StartAsync(Numbered(30));
        await cluster.SpreadKeysAsync<Reader>();
        (TestNode leader, Run[] before) = (cluster.Leader, _feeds.Running);

        if (isKilled)
            cluster.Kill(leader);
        else
            await cluster.StopAsync(leader);
        IReadOnlyDictionary<string, TestNode> keys = await cluster.SpreadKeysAsync<Reader>();

        Assert.Equal([15, 15], keys.CountBy(key => key.Value).Select(node => node.Value));
        Assert.All(before, run => Assert.Equal(run.Node == leader.Name, run.Cancelled.IsCancellationRequested));
        Assert.All(before.Where(run => run.Node == leader.Name), run => Assert.True(_feeds.Find(run.Key).Token > run.Token));
    }

    [Fact]
    public async Task Skipping_a_day_and_changing_the_leader_restart_no_task()
    {
        await using TestCluster cluster = await StartAsync(Numbered(6));
        await cluster.SpreadKeysAsync<Reader>();
        int starts = _feeds.Starts.Count;

        cluster.Clock.Advance(TimeSpan.FromDays(1));
        cluster.Elect(cluster.Followers[0]);
        await cluster.SpreadKeysAsync<Reader>();

        Assert.Equal(starts, _feeds.Starts.Count);
    }

    [Fact]
    public async Task Keys_can_be_added_and_removed_while_the_others_run()
    {
        await using TestCluster cluster = await StartAsync("nyse", "lse");
        await cluster.SpreadKeysAsync<Reader>();
        (Run kept, Run removed) = (_feeds.Find("nyse"), _feeds.Find("lse"));

        _feeds.Keys = ["nyse", "tse", "NYSE", "tse"];
        await cluster.SpreadKeysAsync<Reader>();

        Assert.Equal(["NYSE", "nyse", "tse"], _feeds.Running.Select(run => run.Key).Order(StringComparer.Ordinal));
        Assert.Same(kept, _feeds.Find("nyse"));
        Assert.True(removed.Cancelled.IsCancellationRequested);
    }

    [Fact]
    public async Task A_source_that_suddenly_lists_no_keys_is_reported()
    {
        await using TestCluster cluster = await StartAsync("nyse", "lse");
        await cluster.SpreadKeysAsync<Reader>();

        _feeds.Keys = [];
        await cluster.SpreadKeysAsync<Reader>();

        const string Warning = "Warning: The key source of Reader returned no keys, so the tasks of all 2 keys";
        Assert.Equal(3, _log.Lines.Count(line => line.StartsWith(Warning, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Control_characters_in_a_key_are_escaped_in_the_log()
    {
        const string Key = "a\r\n\u202Eb";
        _feeds.Fails = static (_, _) => true;
        await using TestCluster cluster = await StartAsync(Key);

        await cluster.RunUntilAsync(() => _log.Lines.Any(line => line.Contains("will try", StringComparison.Ordinal)));

        Assert.Contains(@"Information: This node acquired keys of Reader: 'a\u000D\u000A\u202Eb'", _log.Lines);
        Assert.DoesNotContain(_log.Lines, line => line.Contains('\r', StringComparison.Ordinal) || line.Contains('\u202E', StringComparison.Ordinal));
        Assert.All(_feeds.Starts, run => Assert.Equal(Key, run.Key));
    }

    [Fact]
    public async Task Invalid_keys_are_reported_and_the_others_run()
    {
        await using TestCluster cluster = await StartAsync("a/b\0<ü>", "", null!, new('k', 200), new('x', 201), "half\ud800");

        IReadOnlyDictionary<string, TestNode> keys = await cluster.SpreadKeysAsync<Reader>();

        const string Expected = "Reader rejected some keys and runs the others: 'half\uFFFD' is not valid Unicode, "
            + "'xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx…' has 201 characters, but the limit is 200, a key is empty.";
        Assert.Equal(["a/b\0<ü>", new('k', 200)], _feeds.Running.Select(run => run.Key).Order(StringComparer.Ordinal));
        Assert.Equal(2, keys.Count);
        Assert.Equal(
            (HealthStatus.Degraded, "Reader rejected some keys and runs the others: 3 in total; see the log."), await CheckAsync(cluster.Leader));
        Assert.Equal(3, _log.Lines.Count(line => line == $"Error: {Expected}"));
    }

    [Fact]
    public async Task A_key_beyond_MaxKeys_is_rejected_until_there_is_room()
    {
        _feeds.MaxKeys = 3;
        await using TestCluster cluster = await StartAsync("b", "c", "d");
        await cluster.SpreadKeysAsync<Reader>();

        _feeds.Keys = ["a", "b", "c", "d"];
        IReadOnlyDictionary<string, TestNode> full = await cluster.SpreadKeysAsync<Reader>();
        (HealthStatus, string?) health = await CheckAsync(cluster.Leader);
        _feeds.Keys = ["a", "b", "c"];
        IReadOnlyDictionary<string, TestNode> later = await cluster.SpreadKeysAsync<Reader>();

        Assert.Equal(["b", "c", "d"], full.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(
            (HealthStatus.Degraded, "Reader has 4 keys, but Cluster:Tasks:MaxKeys allows 3. It runs that many and rejects these: 1 in total; see the log."),
            health);
        Assert.Equal(["a", "b", "c"], later.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(cluster.Leader)).Status);
    }

    [Fact]
    public async Task The_keys_still_fail_over_while_their_source_fails()
    {
        await using TestCluster cluster = await StartAsync(Numbered(6));
        await cluster.SpreadKeysAsync<Reader>();

        _feeds.Keys = null;
        cluster.Kill(cluster.Followers[0]);
        IReadOnlyDictionary<string, TestNode> keys = await cluster.SpreadKeysAsync<Reader>();

        Assert.Equal(6, keys.Count);
        Assert.Equal("The key source of Reader failed with IOException; see the log.", (await CheckAsync(cluster.Leader)).Text);
    }

    [Theory]
    [InlineData("throws", "failed with IOException")]
    [InlineData("returns", "returned without being canceled")]
    [InlineData("times-out", "failed with TaskCanceledException")]
    public async Task A_task_that_ends_restarts_with_a_backoff_and_the_health_check_counts_its_key_without_naming_it(string key, string reason)
    {
        await using TestCluster cluster = await StartAsync(key, "nyse");
        await cluster.SpreadKeysAsync<Reader>();

        await cluster.RunUntilAsync(() => _log.Lines.Contains(Failure("00:00:30")));
        TestNode node = (await cluster.SpreadKeysAsync<Reader>())[key];

        Assert.Equal(
            [Failure("00:00:01"), Failure("00:00:02"), Failure("00:00:04")],
            _log.Lines.Where(line => line.StartsWith("Error", StringComparison.Ordinal)).Take(3));
        Assert.Equal($"No node is running these keys of Reader because the task {reason}: 1 in total; see the log.", (await CheckAsync(node)).Text);
        Assert.Single(_feeds.Starts, run => run.Key == "nyse");

        string Failure(string pause) => $"Error: The task Reader for the key {key} {reason}. It restarts in {pause}";
    }

    [Fact]
    public async Task A_task_that_ignores_its_cancellation_keeps_its_key_and_is_reported()
    {
        await using TestCluster cluster = await StartAsync("stubborn");
        TestNode node = (await cluster.SpreadKeysAsync<Reader>())["stubborn"];

        _feeds.Keys = [];
        await cluster.RunUntilAsync(() => _log.Lines.Any(line => line.Contains("ignores", StringComparison.Ordinal)));
        _feeds.Keys = ["stubborn"];
        TimeoutException moving = await Assert.ThrowsAsync<TimeoutException>(
            () => cluster.SpreadKeysAsync<Reader>(TimeSpan.FromMilliseconds(200)));
        int starts = _feeds.Starts.Count;
        _feeds.GiveIn.SetResult();

        Assert.Equal(1, starts);
        Assert.EndsWith("ignores cancellation, so these keys cannot move or stop: 'stubborn'.", moving.Message, StringComparison.Ordinal);
        Assert.Same(node, (await cluster.SpreadKeysAsync<Reader>())["stubborn"]);
    }

    [Fact]
    public async Task The_store_refuses_the_forwarded_command_of_a_former_holder_and_keeps_its_id_free()
    {
        await using TestCluster cluster = await StartAsync(Numbered(3));
        await cluster.SpreadKeysAsync<Reader>();
        Run former = _feeds.Running.First(run => run.Node == cluster.Followers[0].Name);
        CatgaResult<int> accepted = await former.SendAsync(cluster.Followers[0], new CountQuote(Guid.NewGuid()));

        // The task continues with the services of a live node, as a frozen process would.
        cluster.Kill(cluster.Followers[0]);
        TestNode next = (await cluster.SpreadKeysAsync<Reader>())[former.Key];
        CountQuote late = new(Guid.NewGuid());
        CatgaResult<int> refused = await former.SendAsync(cluster.Followers[0], late);
        CatgaResult<int> refusedOnLeader = await former.SendAsync(cluster.Leader, late);
        CatgaResult<int> repeated = await _feeds.Find(former.Key).SendAsync(next, late);

        Assert.Equal(1, accepted.Value);
        Assert.Equal(CatgaErrorCodes.Fenced, refused.Error?.Code);
        Assert.Equal(CatgaErrorCodes.Fenced, refusedOnLeader.Error?.Code);
        Assert.Equal(2, repeated.Value);
    }

    [Fact]
    public async Task A_node_without_the_task_gets_no_key()
    {
        int created = 0;
        await using TestCluster cluster = await TestCluster.StartAsync(
            services =>
            {
                services.AddCatga().AddSingleton(_feeds);
                if (created++ > 0)
                    services.AddSingletonTasks<Reader>(Numbered(4));
            },
            cancellationToken: TestToken);

        IReadOnlyDictionary<string, TestNode> keys = await cluster.SpreadKeysAsync<Reader>();

        Assert.Equal(["node2", "node2", "node3", "node3"], keys.Values.Select(node => node.Name).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_key_that_only_one_node_knows_runs_there()
    {
        int created = 0;
        await using TestCluster cluster = await TestCluster.StartAsync(
            services => services.AddCatga().AddSingleton(_feeds).AddSingletonTasks<Reader>(created++ == 0 ? Numbered(9) : []),
            cancellationToken: TestToken);

        await cluster.RunUntilAsync(() => _feeds.Running.Length == 9);

        Assert.All(_feeds.Running, run => Assert.Equal("node1", run.Node));
    }

    [Theory]
    [InlineData("a/b", "and no slash")]
    [InlineData("Reader", "is already registered")]
    public void A_name_that_the_nodes_could_confuse_is_refused(string name, string reason)
    {
        IServiceCollection services = new ServiceCollection().AddSingletonTasks<Reader>(["a"]);

        ArgumentException refusal = Assert.Throws<ArgumentException>(() => services.AddSingletonTasks<Reader>(["b"], name));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_a_cluster_the_startup_error_names_the_missing_call()
    {
        using ServiceProvider services = new ServiceCollection().AddSingletonTasks<Reader>(["a"]).BuildServiceProvider();

        InvalidOperationException refusal =
            Assert.Throws<InvalidOperationException>(services.GetServices<Microsoft.Extensions.Hosting.IHostedService>);

        Assert.Contains("Call AddCatgaCluster() when", refusal.Message, StringComparison.Ordinal);
    }

    private static string[] Numbered(int count) => [.. Enumerable.Range(1, count).Select(number => $"feed-{number}")];

    private static async Task<(HealthStatus Status, string? Text)> CheckAsync(TestNode node)
    {
        HealthReportEntry entry =
            (await node.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(TestToken)).Entries["catga-tasks"];
        return (entry.Status, entry.Description);
    }

    private Task<TestCluster> StartAsync(params string[] keys)
    {
        _feeds.Keys = keys;
        return TestCluster.StartAsync(
            services => services
                .AddSingletonTasks<Reader, RecordingKeySource>()
                .AddCatga()
                .AddReplicatedStore()
                .AddSingleton(_feeds)
                .AddLogging(logging => logging.AddProvider(_log))
                .Configure<KeyedTaskOptions>(options => options.MaxKeys = _feeds.MaxKeys)
                .AddHealthChecks(),
            cancellationToken: TestToken);
    }
}
