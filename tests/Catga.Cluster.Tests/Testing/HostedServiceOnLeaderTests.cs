using System.Collections.Concurrent;
using Catga.Cluster.DependencyInjection;
using Catga.Testing;
using Catga.TestKit.Logs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Tests.Testing;

public sealed class HostedServiceOnLeaderTests
{
    private readonly Diary _diary = new();

    [Fact]
    public async Task Each_term_gets_a_new_instance_which_is_stopped_and_disposed_when_the_term_ends()
    {
        await using TestCluster cluster = await StartAsync(services => services.AddHostedServiceOnLeader<Import>());
        await cluster.RunUntilAsync(() => _diary.Lines.Contains("node1 1 runs"));

        cluster.Elect(cluster.Nodes[1]);
        await cluster.RunUntilAsync(() => _diary.Lines.Contains("node2 2 runs"));
        cluster.Elect(cluster.Nodes[0]);
        await cluster.RunUntilAsync(() => _diary.Lines.Contains("node1 3 runs") && _diary.Lines.Contains("node2 2 disposed"));

        Assert.Equal(["node1 1 runs", "node1 1 stopped", "node1 1 disposed", "node1 3 runs"], _diary.Of("node1"));
        Assert.Equal(["node2 2 runs", "node2 2 stopped", "node2 2 disposed"], _diary.Of("node2"));
        Assert.Empty(_diary.Of("node3"));
    }

    [Fact]
    public async Task A_service_that_throws_is_replaced_and_does_not_stop_the_host()
    {
        _diary.FirstFails = true;
        await using TestCluster cluster = await StartAsync(services => services.AddHostedServiceOnLeader<Import>());

        await cluster.RunUntilAsync(() => _diary.Lines.Contains("node1 2 runs"));

        Assert.Equal(["node1 1 runs", "node1 1 stopped", "node1 1 disposed", "node1 2 runs"], _diary.Lines);
        Assert.False(cluster.Leader.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
    }

    [Fact]
    public async Task A_service_that_would_also_run_on_every_node_stops_startup()
    {
        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => StartAsync(services => services.AddHostedServiceOnLeader<Import>().AddHostedService<Import>()));

        Assert.Contains("Remove the call to AddHostedService", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_dependency_stops_startup()
    {
        Exception refusal = await Assert.ThrowsAnyAsync<Exception>(() => TestCluster.StartAsync(
            services => services.AddCatga().AddHostedServiceOnLeader<Import>(), cancellationToken: TestContext.Current.CancellationToken));

        Assert.Contains("Diary is not registered", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("same instance", true)]
    [InlineData("second instance", true)]
    [InlineData("interface", true)]
    [InlineData("singleton task", true)]
    [InlineData("transient", false)]
    public async Task A_service_that_is_also_a_singleton_is_reported_at_startup(string registration, bool isReported)
    {
        using LogLineRecorder log = new();

        await using TestCluster cluster = await StartAsync(services => (registration switch
        {
            "same instance" => services.AddSingleton<Import>().AddHostedServiceOnLeader(each => each.GetRequiredService<Import>()),
            "second instance" => services.AddHostedServiceOnLeader<Import>().AddSingleton<Import>(),
            "interface" => services.AddSingleton<IDisposable, Import>().AddHostedServiceOnLeader<Import>(),
            "singleton task" => services.AddSingleton<Idle>().AddSingletonTask<Idle>(),
            _ => services.AddTransient<Import>().AddSingletonTask<Idle>().AddHostedServiceOnLeader(each => each.GetRequiredService<Import>()),
        }).AddLogging(logging => logging.AddProvider(log)));

        Assert.Equal(isReported, log.Lines.Any(line => line.Contains("CATGA7911", StringComparison.Ordinal)));
    }

    private Task<TestCluster> StartAsync(Action<IServiceCollection> add) => TestCluster.StartAsync(
        services => add(services.AddCatga().AddSingleton(_diary)), cancellationToken: TestContext.Current.CancellationToken);

    private sealed class Diary
    {
        private int _instances;

        public ConcurrentQueue<string> Lines { get; } = new();

        public bool FirstFails { get; set; }

        public int CountInstance() => Interlocked.Increment(ref _instances);

        public IEnumerable<string> Of(string node) => Lines.Where(line => line.StartsWith(node, StringComparison.Ordinal));
    }

    private sealed class Idle(IClusterCoordinator cluster, ILogger<Idle> logger) : SingletonTaskRunner(cluster, logger)
    {
        protected override string TaskName => "idle";

        protected override Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken) =>
            new TaskCompletionSource().Task.WaitAsync(cancellationToken);
    }

    private sealed class Import(Diary diary, IClusterCoordinator cluster) : BackgroundService
    {
        private readonly int _number = diary.CountInstance();

        public override async Task StopAsync(CancellationToken cancellationToken)
        {
            await base.StopAsync(cancellationToken);
            Write("stopped");
        }

        public override void Dispose()
        {
            Write("disposed");
            base.Dispose();
        }

        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            Write("runs");
            return diary.FirstFails && _number == 1
                ? throw new IOException("The source is down.")
                : new TaskCompletionSource().Task.WaitAsync(stoppingToken);
        }

        private void Write(string what) => diary.Lines.Enqueue($"{cluster.NodeId} {_number} {what}");
    }
}
