using Catga.Cluster.DependencyInjection;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Locks;
using Catga.Cluster.Owners;
using Catga.Cluster.Telemetry;
using Catga.Cluster.Tests.Telemetry;
using Catga.Testing;
using Catga.TestKit.Logs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Catga.Cluster.Tests.Owners;

[Trait("Suite", "CI")]
public sealed class KeyClaimTerminationTests : IDisposable
{
    private readonly LogLineRecorder _log = new();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("dispose", KeyClaimEndReason.Disposed)]
    [InlineData("claim here", KeyClaimEndReason.Replaced)]
    [InlineData("claim elsewhere", KeyClaimEndReason.Replaced)]
    [InlineData("stop", KeyClaimEndReason.NodeStopping)]
    [InlineData("kill", KeyClaimEndReason.Expired)]
    public async Task A_claim_has_its_reason_when_it_is_lost_and_keeps_it(string cause, KeyClaimEndReason expected)
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
        TestNode owner = cluster.Nodes[1];
        KeyClaim claim = await owner.ClaimAsync("a", new("a"));
        TaskCompletionSource<KeyClaimEndReason?> seen = new(TaskCreationOptions.RunContinuationsAsynchronously);
        claim.Lost.Register(() => seen.SetResult(claim.EndReason));
        Assert.Null(claim.EndReason);

        if (cause == "kill")
            cluster.Kill(owner);
        await (cause switch
        {
            "dispose" => claim.DisposeAsync().AsTask(),
            "claim here" => owner.ClaimAsync("a", new("newer")),
            "claim elsewhere" => cluster.Nodes[2].ClaimAsync("a", new("newer")),
            "stop" => cluster.StopAsync(owner),
            _ => Task.CompletedTask,
        });

        Assert.Equal(expected, await seen.Task.WaitAsync(TestToken));
        await claim.DisposeAsync();
        Assert.Equal(expected, claim.EndReason);
    }

    [Fact]
    public async Task A_request_for_the_key_that_arrives_after_a_process_pause_does_not_count_as_a_replacement()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync(nodes: 1);
        IServiceProvider services = cluster.Leader.Services;
        LocksWithLateTimers locks = new();
        using ClaimHost host = ActivatorUtilities.CreateInstance<ClaimHost>(
            services, ActivatorUtilities.CreateInstance<KeyedTaskServices>(services, locks));
        KeyClaim claim = await host.ClaimAsync("Charger", "a", new Charger("a"), TestToken);

        locks.Clock.Advance(TimeSpan.FromMinutes(1));
        await host.HandleAsync(new YieldKeys([new(ClaimsOfNode.LockOf("Charger", "a"), Guid.NewGuid(), TimeSpan.Zero)]), TestToken);

        Assert.Equal(KeyClaimEndReason.Expired, claim.EndReason);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Exactly_one_of_several_simultaneous_claims_remains(int nodes)
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync(nodes);

        KeyClaim[] claims = await Task.WhenAll(
            Enumerable.Range(0, 90).Select(number => cluster.Nodes[number % nodes].ClaimAsync($"{number / 3}", new("a"))));

        Assert.All(claims.Chunk(3), rivals => Assert.Equal(
            [null, KeyClaimEndReason.Replaced, KeyClaimEndReason.Replaced], rivals.Select(claim => claim.EndReason).Order()));
    }

    [Fact]
    public async Task A_late_request_of_an_older_claim_does_not_end_the_newest_one()
    {
        FirstRequestDelay delay = new();
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync(
            nodes: 1, services => services.AddSingleton(delay).AddPipelineBehavior<YieldKeys, bool[], DelayingBehavior>());
        KeyClaim oldest = await cluster.Leader.ClaimAsync("a", new("oldest"));
        Task<KeyClaim> late = cluster.Leader.ClaimAsync("a", new("late"));
        await delay.Arrived.Task.WaitAsync(TestToken);
        KeyClaim newest = await cluster.Leader.ClaimAsync("a", new("newest"));

        // The request's age omits this time in transit.
        cluster.Clock.Advance(TimeSpan.FromMilliseconds(100));
        delay.Released.SetResult();
        await delay.Handled.Task.WaitAsync(TestToken);

        Assert.Equal(
            [KeyClaimEndReason.Replaced, KeyClaimEndReason.Replaced, null],
            new[] { oldest, await late, newest }.Select(claim => claim.EndReason));
    }

    [Fact]
    public async Task Claims_and_their_ends_are_counted()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync(nodes: 1, services => services.AddKeyClaims<Counted>());
        using MetricMeasurementRecorder active = new(ClusterTelemetry.ActiveClaims), ended = new(ClusterTelemetry.EndedClaims);
        IKeyClaims<Counted> claims = cluster.Leader.Services.GetRequiredService<IKeyClaims<Counted>>();
        string tags = $"{ClusterTelemetry.Node}={cluster.Leader.Name}, {ClusterTelemetry.ClaimName}=Counted";

        foreach (string key in (string[])["a", "a", "b"])
            await claims.ClaimAsync(key, new(), TestToken);
        await (await claims.ClaimAsync("c", new(), TestToken)).DisposeAsync();
        active.Observe();

        Assert.Equal(2, Assert.Single(active.Taken, each => each.Tags == tags).Value);
        Assert.Equal(
            [(1, $"{tags}, {ClusterTelemetry.ClaimEndReason}=replaced"), (1, $"{tags}, {ClusterTelemetry.ClaimEndReason}=disposed")],
            ended.Taken.Where(each => each.Tags.StartsWith(tags, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_node_warns_when_its_claim_on_a_key_is_replaced_five_times_within_a_minute(int nodes)
    {
        await using TestCluster cluster = await StartAsync(_ => { });
        int beforeFifth = (4 * nodes) + 1;
        for (int number = 0; number < beforeFifth; number++)
            await cluster.Nodes[number % nodes].ClaimAsync("a", new("a"));
        Assert.Empty(Warnings("CATGA7930"));

        await cluster.Nodes[beforeFifth % nodes].ClaimAsync("a", new("a"));

        Assert.Contains("the key 'a' of Charger was replaced 5 times", Assert.Single(Warnings("CATGA7930")));
    }

    [Fact]
    public void Replacements_are_forgotten_after_a_minute_or_when_too_many_keys_have_them()
    {
        FakeTimeProvider clock = new();
        ReplacementCounter counter = new(capacity: 2, clock);

        Assert.Equal([1, 2, 1, 1, 2, 1], "aabcba".Select(key => counter.CountReplacement(("Charger", $"{key}"))));
        clock.Advance(TimeSpan.FromSeconds(59));
        Assert.Equal(2, counter.CountReplacement(("Charger", "a")));
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(1, counter.CountReplacement(("Charger", "a")));
    }

    [Fact]
    public async Task A_full_node_is_degraded_until_a_claim_ends_and_warns_when_it_refuses_one()
    {
        await using TestCluster cluster = await StartAsync(options => options.MaxKeys = 1);
        TestNode node = cluster.Nodes[1];
        KeyClaim claim = await node.ClaimAsync("a", new("a"));

        await Assert.ThrowsAsync<CatgaException>(() => node.ClaimAsync("b", new("b")));

        Assert.Single(Warnings("CATGA7931"));
        Assert.Equal(HealthStatus.Degraded, await CheckAsync(node));
        await claim.DisposeAsync();
        Assert.Equal(HealthStatus.Healthy, await CheckAsync(node));
    }

    [Fact]
    public async Task A_drained_node_ends_its_claims_gradually_until_it_is_resumed()
    {
        await using TestCluster cluster = await StartAsync(options => options.ClaimDrainRate = 2);
        TestNode node = cluster.Nodes[1];
        KeyClaim[] claims = await Task.WhenAll(Enumerable.Range(0, 40).Select(number => node.ClaimAsync($"{number}", new("a"))));
        DateTimeOffset start = cluster.Clock.GetUtcNow();

        Assert.True((await Control(cluster).DrainNodeAsync(node.Name, TestToken)).IsSuccess);
        await cluster.RunUntilAsync(() => claims.Count(claim => claim.Lost.IsCancellationRequested) >= 4);
        Assert.True((await Control(cluster).ResumeNodeAsync(node.Name, TestToken)).IsSuccess);

        Assert.All(claims, claim => Assert.True(claim.EndReason is null or KeyClaimEndReason.NodeDrained));
        Assert.InRange(
            claims.Count(claim => claim.EndReason is not null), 4, 2 * ((cluster.Clock.GetUtcNow() - start).TotalSeconds + 2));
        Assert.Null((await node.ClaimAsync("new", new("new"))).EndReason);
    }

    [Fact]
    public async Task A_drained_node_refuses_a_claim_without_replacing_the_one_on_another_node()
    {
        await using TestCluster cluster = await StartAsync(options => options.ClaimDrainRate = 1);
        KeyClaim existing = await cluster.Nodes[2].ClaimAsync("a", new("a"));
        Assert.True((await Control(cluster).DrainNodeAsync(cluster.Nodes[1].Name, TestToken)).IsSuccess);

        KeyClaim refused = await cluster.Nodes[1].ClaimAsync("a", new("refused"));

        Assert.Equal((KeyClaimEndReason.NodeDrained, true), (refused.EndReason, refused.Lost.IsCancellationRequested));
        Assert.Null(existing.EndReason);
        Assert.Equal(HealthStatus.Degraded, await CheckAsync(cluster.Nodes[1]));
    }

    [Fact]
    public async Task Without_a_rate_a_drained_node_keeps_and_accepts_claims_and_warns()
    {
        await using TestCluster cluster = await StartAsync(_ => { });
        TestNode node = cluster.Nodes[1];
        KeyClaim claim = await node.ClaimAsync("a", new("a"));

        Assert.True((await Control(cluster).DrainNodeAsync(node.Name, TestToken)).IsSuccess);
        await cluster.RunUntilAsync(() => Warnings("CATGA7932").Length > 0);

        Assert.Null(claim.EndReason);
        Assert.Null((await node.ClaimAsync("b", new("b"))).EndReason);
        Assert.Equal(HealthStatus.Healthy, await CheckAsync(node));
    }

    public void Dispose() => _log.Dispose();

    private static IClusterControl Control(TestCluster cluster) => cluster.Leader.Services.GetRequiredService<IClusterControl>();

    private static async Task<HealthStatus> CheckAsync(TestNode node) =>
        (await node.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Name == "catga-claims", TestToken))
        .Entries["catga-claims"].Status;

    private Task<TestCluster> StartAsync(Action<KeyedTaskOptions> configure) => KeyOwnerTestCluster.StartAsync(configure: services =>
        services.Configure(configure).AddLogging(logging => logging.AddProvider(_log)).AddHealthChecks().AddKeyClaimsHealthCheck());

    private string[] Warnings(string code) => [.. _log.Lines.Where(line => line.Contains(code, StringComparison.Ordinal))];

    private sealed class Counted;

    /// <summary>Grants every lock. A lock expires with the clock, but its timer never fires.</summary>
    private sealed class LocksWithLateTimers : IBatchedLockClient, ILockGrant
    {
        public FakeTimeProvider Clock { get; } = new();

        public Task NextRelease => throw new NotSupportedException();

        public bool IsBatched => true;

        public Task<LockLease?[]> TryTakeAsync(IReadOnlyList<string> resources, CancellationToken cancellationToken) =>
            Task.FromResult<LockLease?[]>(
            [
                .. resources.Select(resource => new LockLease(
                    resource, new(1), TimeSpan.FromSeconds(5), Clock.GetTimestamp(), this, Clock, new FakeTimeProvider())),
            ]);

        public Task ReleaseAsync(IReadOnlyList<LockLease> locks, CancellationToken cancellationToken) => Task.CompletedTask;

        public Task<CatgaResult<KeyHoldersSnapshot>> ReadAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<CatgaResult<KeyHolder>> FindAsync(FindHolder query, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task<CatgaResult<ClaimsOfNode[]>> ListClaimsAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task NotifyAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public ValueTask ReleaseAsync() => default;

        public void Lose(CancellationTokenSource lost) => lost.Cancel();
    }

    private sealed class FirstRequestDelay
    {
        public TaskCompletionSource Arrived { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Handled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class DelayingBehavior(FirstRequestDelay delay) : IPipelineBehavior<YieldKeys, bool[]>
    {
        public async ValueTask<CatgaResult<bool[]>> HandleAsync<TNext>(
            YieldKeys request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<YieldKeys, bool[]>
        {
            if (!delay.Arrived.TrySetResult())
                return await next.InvokeAsync(request, cancellationToken);

            await delay.Released.Task;
            CatgaResult<bool[]> result = await next.InvokeAsync(request, CancellationToken.None);
            delay.Handled.SetResult();
            return result;
        }
    }
}
