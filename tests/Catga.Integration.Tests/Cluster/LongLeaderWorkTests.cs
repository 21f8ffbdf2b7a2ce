using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Service;
using Catga.Testing;
using Catga.TestKit.Waiting;

namespace Catga.Integration.Tests.Cluster;

/// <summary>Work on the leader takes the time that it needs, and happens once.</summary>
public sealed class LongLeaderWorkTests : ApplicationTest
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(500);

    private readonly Work _work = new();

    [Fact]
    public async Task A_forwarded_command_can_take_longer_than_the_forwarding_timeout()
    {
        await using TestCluster cluster = await LaunchAsync();
        Task<CatgaResult<Unit>> sent = SendAsync(cluster.Followers[0], new Import());

        await _work.LastAsync(cluster, TimeSpan.FromSeconds(12));

        Assert.Null((await sent).Error);
        Assert.Equal(1, _work.Starts);
    }

    [Fact]
    public async Task A_forwarded_command_is_canceled_some_time_after_its_sender_has_left()
    {
        await using TestCluster cluster = await LaunchAsync();
        using CancellationTokenSource sender = new();
        Task sent = SendAsync(cluster.Followers[0], new Import(), sender.Token);
        await _work.Started.Task.InTimeAsync();

        await sender.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sent);
        await cluster.AdvanceUntilAsync(() => _work.Token.IsCancellationRequested, timeout: Deadline.Default);
    }

    [Theory]
    [InlineData("task")]
    [InlineData("local command")]
    [InlineData("forwarded command")]
    public async Task A_stopping_leader_finishes_its_work_before_it_hands_over(string kind)
    {
        await using TestCluster cluster = await LaunchAsync(services => _ = kind == "task" ? services.AddSingletonTask<ImportTask>() : services);
        TestNode leader = cluster.Leader;
        Task<CatgaResult<Unit>> sent = kind switch
        {
            "local command" => SendAsync(leader, new ImportHere()),
            "forwarded command" => SendAsync(cluster.Followers[0], new Import()),
            _ => Task.FromResult(CatgaResult.Success()),
        };
        await _work.Started.Task.InTimeAsync();

        Task stopped = leader.Services.GetRequiredService<IHost>().StopAsync(TestContext.Current.CancellationToken);
        await UntilAsync("the hand-over has begun", () => !CoordinatorOf(leader).IsLeader);
        await _work.LastAsync(cluster, TimeSpan.FromSeconds(8));
        await stopped.InTimeAsync();

        Assert.Null((await sent).Error);
        Assert.NotEqual(leader, cluster.Leader);
        Assert.Equal(1, _work.Starts);
    }

    [Fact]
    public async Task New_commands_wait_for_a_hand_over_that_takes_longer_than_the_forwarding_timeout()
    {
        await using TestCluster cluster = await LaunchAsync(services => services.AddSingletonTask<ImportTask>());
        (TestNode leader, TestNode follower) = (cluster.Leader, cluster.Followers[0]);
        await _work.Started.Task.InTimeAsync();
        Task stopped = leader.Services.GetRequiredService<IHost>().StopAsync(TestContext.Current.CancellationToken);
        await UntilAsync("the hand-over has begun", () => !CoordinatorOf(leader).IsLeader);

        Task<CatgaResult<Unit>[]> sent = Task.WhenAll(SendAsync(leader, new Import()), SendAsync(follower, new Import()));
        await _work.LastAsync(cluster, TimeSpan.FromSeconds(20));
        await cluster.RunUntilAsync(() => sent.IsCompleted && stopped.IsCompleted, Step, Deadline.Default);

        Assert.All(await sent, result => Assert.Null(result.Error));
    }

    [Fact]
    public async Task The_lock_of_a_stopping_leader_stays_with_its_holder()
    {
        await using TestCluster cluster = await LaunchAsync(
            services => services.Configure<Catga.Cluster.Locks.LockOptions>(locks => locks.TimeToLive = TimeSpan.FromMinutes(5)));
        TestNode leader = cluster.Leader;
        LeadershipTerm term = await CoordinatorOf(leader).WaitForLeadershipAsync(Deadline.Token);
        cluster.Clock.Advance(TimeSpan.FromMinutes(5));
        await using DistributedLock? held = await DistributedLock.TryAcquireAsync(CoordinatorOf(leader), "import", Deadline.Default);

        await leader.Services.GetRequiredService<IHost>().StopAsync(TestContext.Current.CancellationToken);
        await UntilAsync("the term has ended", () => term.Lost.IsCancellationRequested);

        Assert.True(held!.IsValid);
    }

    [Fact]
    public async Task A_handler_that_has_run_is_never_reported_as_sent_to_the_wrong_node()
    {
        await using TestCluster cluster = await LaunchAsync();
        Task<CatgaResult<Unit>> sent = SendAsync(cluster.Leader, new ImportHere());
        await _work.Started.Task.InTimeAsync();

        cluster.Elect(cluster.Followers[0]);

        Assert.Equal(ClusterErrorCodes.NoLeader, (await sent).Error?.Code);
    }

    [Fact]
    public async Task A_task_that_keeps_failing_on_the_leader_moves_to_another_node()
    {
        await using TestCluster cluster = await LaunchAsync(services => services.AddSingletonTask<FailingTask>());

        await cluster.RunUntilAsync(() => _work.Started.Task.IsCompleted, timeout: Deadline.Default);

        Assert.DoesNotContain("node1", CoordinatorOf(cluster.Leader).NodeId);
    }

    private static IClusterCoordinator CoordinatorOf(TestNode node) => node.Services.GetRequiredService<IClusterCoordinator>();

    private static Task<CatgaResult<Unit>> SendAsync(TestNode node, ICommand command, CancellationToken cancellationToken = default) =>
        node.Services.GetRequiredService<ISender>().SendAsync(command, cancellationToken).InTimeAsync();

    private Task<TestCluster> LaunchAsync(Action<IServiceCollection>? configure = null) => TestCluster.StartAsync(
        services =>
        {
            services.AddSingleton(_work).Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromMinutes(5)).AddCatga().WithReplicatedStore();
            configure?.Invoke(services);
        },
        nodes: 2);

    internal sealed class Work
    {
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _starts;

        public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public CancellationToken Token { get; private set; }

        public int Starts => _starts;

        /// <summary>Does the work, unless it is done.</summary>
        public async Task<Unit> DoAsync(CancellationToken cancellationToken)
        {
            if (!_ended.Task.IsCompleted)
            {
                Interlocked.Increment(ref _starts);
                Token = cancellationToken;
                Started.TrySetResult();
                await _ended.Task.WaitAsync(cancellationToken);
            }

            return Unit.Value;
        }

        public async Task LastAsync(TestCluster cluster, TimeSpan duration)
        {
            await Started.Task.InTimeAsync();
            DateTimeOffset end = cluster.Clock.GetUtcNow() + duration;
            await cluster.RunUntilAsync(() => cluster.Clock.GetUtcNow() >= end, Step, Deadline.Default);
            _ended.SetResult();
        }
    }

    internal sealed record Import : ICommand;

    internal sealed record ImportHere : ICommand;

    [ForwardToLeader]
    internal sealed class ImportHandler(Work work) : IRequestHandler<Import>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(Import request, CancellationToken cancellationToken) => await work.DoAsync(cancellationToken);
    }

    [LeaderOnly]
    internal sealed class ImportHereHandler(Work work) : IRequestHandler<ImportHere>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(ImportHere request, CancellationToken cancellationToken) => await work.DoAsync(cancellationToken);
    }

    internal sealed class ImportTask(IClusterCoordinator cluster, Work work, ILogger<ImportTask> logger) : SingletonTaskRunner(cluster, logger)
    {
        protected override string TaskName => "import";

        protected override Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken) => work.DoAsync(CancellationToken.None);
    }

    internal sealed class FailingTask(IClusterCoordinator cluster, Work work, TimeProvider clock, ILogger<FailingTask> logger)
        : SingletonTaskRunner(cluster, logger, clock: clock)
    {
        private readonly string _node = cluster.NodeId;

        protected override string TaskName => "failing";

        protected override Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken) =>
            _node.Contains("node1", StringComparison.Ordinal) ? throw new IOException("The disk is missing.") : work.DoAsync(cancellationToken);
    }
}
