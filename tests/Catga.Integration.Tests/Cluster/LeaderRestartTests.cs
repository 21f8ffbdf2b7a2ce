using System.Diagnostics;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Integration.Tests.Applications.Users;
using Catga.TestKit.Waiting;

namespace Catga.Integration.Tests.Cluster;

/// <summary>Rolling restarts with the default settings, each while the leader is doing twelve seconds of work.</summary>
[Trait("Kind", "RealTime")]
public sealed class LeaderRestartTests : ApplicationTest
{
    private static readonly int Restarts = IterationCount.Of(1, benchmark: 20);

    [Fact]
    public Task Each_kind_of_work_happens_once_in_each_restart() =>
        Task.WhenAll(((string[])["task", "command", "lock", "watching task"]).Select(RestartAsync));

    private static async Task RestartAsync(string kind)
    {
        (string database, Work work, List<TimeSpan> moves) = (NewPostgres(), new(kind), []);
        WebApplication leader = await StartNodeAsync(database, work);
        for (int round = 1; round <= Restarts; round++)
        {
            WebApplication follower = await StartNodeAsync(database, work);
            await UntilAsync("the leader knows its successor", () => ClusterOf(leader).Members.Count(member => member.IsHealthy) == 2);
            work.Order();
            Task doing = kind switch
            {
                "command" => InScopeAsync(follower, async (ISender sender) => (await sender.SendAsync(new Import())).GetValueOrThrow()),
                "lock" => DoUnderLockAsync(leader, follower, work),
                _ => Task.CompletedTask,
            };
            await UntilAsync("the work has begun", () => work.Starts >= round);

            long stopping = Stopwatch.GetTimestamp();
            Task stopped = leader.StopAsync();
            await UntilAsync("the task has moved", () => work.Node == ClusterOf(follower).NodeId);
            moves.Add(Stopwatch.GetElapsedTime(stopping));
            await Task.WhenAll(doing, stopped).InTimeAsync();

            Assert.Equal((round, round), (work.Starts, work.Ends));
            leader = follower;
        }

        TimeSpan median = moves.Order().ElementAt(moves.Count / 2);
        TestContext.Current.SendDiagnosticMessage($"{kind}: {work.Starts} starts in {Restarts} restarts. Moved after a median of {median}, at most {moves.Max()}.");
        Assert.True(kind != "watching task" || median < TimeSpan.FromSeconds(Restarts > 1 ? 1 : 5), $"{median}");
    }

    // The holder is a request, which the stopping server waits for.
    private static async Task DoUnderLockAsync(WebApplication leader, WebApplication follower, Work work)
    {
        Task<string> holding = leader.PostAsync("/locked");
        await UntilAsync("the holder has begun", () => work.Starts > work.Ends);
        await using DistributedLock? next = await ClusterOf(follower).Locks.TryAcquireAsync("import", Deadline.Default);

        Assert.Equal(work.Starts, work.Ends);
        Assert.Equal("true", await holding);
    }

    private static IClusterCoordinator ClusterOf(WebApplication node) => node.Services.GetRequiredService<IClusterCoordinator>();

    private static async Task<WebApplication> StartNodeAsync(string database, Work work)
    {
        WebApplicationBuilder builder = CreateNodeBuilder();
        builder.WithDatabase(database).Services.AddSingleton(work).AddSingletonTask<ImportTask>();
        WebApplication app = builder.Build();
        app.MapPost("/locked", async (IClusterCoordinator cluster) =>
        {
            await using DistributedLock? held = await DistributedLock.TryAcquireAsync(cluster, "import", Deadline.Default);
            await work.DoAsync(held!.Lost);
            return held.IsValid;
        });
        await StartAsync<Office>(app);
        await ClusterOf(app).WaitForLeaderAsync().InTimeAsync();
        return app;
    }

    internal sealed class Work(string kind)
    {
        private volatile bool _isOrdered;
        private int _starts;
        private int _ends;

        public string Kind => kind;

        public string? Node { get; set; }

        public int Starts => Volatile.Read(ref _starts);

        public int Ends => Volatile.Read(ref _ends);

        public void Order() => _isOrdered = true;

        /// <summary>Does the ordered work, unless it is done.</summary>
        public async Task<Unit> DoAsync(CancellationToken cancellationToken)
        {
            if (!_isOrdered)
                return Unit.Value;

            Interlocked.Increment(ref _starts);
            if (kind != "watching task")
                await Poll.LastAsync(TimeSpan.FromSeconds(12)).WaitAsync(cancellationToken);
            _isOrdered = false;
            Interlocked.Increment(ref _ends);
            return Unit.Value;
        }
    }

    internal sealed record Import : ICommand;

    [ForwardToLeader]
    internal sealed class ImportHandler(Work work) : IRequestHandler<Import>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(Import request, CancellationToken cancellationToken) => await work.DoAsync(cancellationToken);
    }

    internal sealed class ImportTask(IClusterCoordinator cluster, Work work, ILogger<ImportTask> logger) : SingletonTaskRunner(cluster, logger)
    {
        private readonly string _node = cluster.NodeId;

        protected override string TaskName => "import";

        protected override async Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken)
        {
            work.Node = _node;
            using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(100));
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                if (work.Kind.EndsWith("task", StringComparison.Ordinal))
                    await work.DoAsync(CancellationToken.None);
            }
        }
    }
}
