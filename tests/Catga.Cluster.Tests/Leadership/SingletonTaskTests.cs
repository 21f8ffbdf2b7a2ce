using System.Collections.Concurrent;
using Catga.Cluster.Tests.Fakes;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Catga.Cluster.Tests.Leadership;

public sealed class SingletonTaskTests
{
    [Fact]
    public async Task A_task_runs_while_its_node_leads_and_knows_its_term()
    {
        await using NodeWithFakeRaft node = new();
        using Watch watch = new(node);
        await watch.StartAsync(CancellationToken.None);
        Assert.Empty(watch.Lines);

        node.Host.Leads(term: 4);
        await watch.SeesAsync("start 4");
        node.Host.Loses();

        await watch.SeesAsync("stop 4");
        await watch.StopAsync(CancellationToken.None);
    }

    [Fact]
    public async Task A_task_restarts_in_the_next_leadership_term_but_only_after_its_previous_run_has_ended()
    {
        await using NodeWithFakeRaft node = new();
        TaskCompletionSource ending = new();
        using Watch watch = new(node) { Ending = ending.Task };
        await watch.StartAsync(CancellationToken.None);
        node.Host.Leads(term: 4);
        await watch.SeesAsync("start 4");

        node.Host.Loses();
        node.Host.Leads(term: 6);
        await watch.SeesAsync("told 4");
        Assert.Equal(["start 4", "told 4"], watch.Lines);
        ending.SetResult();

        await watch.SeesAsync("start 6");
        Assert.Equal(["start 4", "told 4", "stop 4", "start 6"], watch.Lines);
        await watch.StopAsync(CancellationToken.None);
    }

    [Fact]
    public async Task A_hand_over_waits_for_the_task()
    {
        await using NodeWithFakeRaft node = new();
        TaskCompletionSource ending = new();
        using Watch watch = new(node) { Ending = ending.Task };
        await watch.StartAsync(CancellationToken.None);
        node.Host.Leads(term: 4);
        await watch.SeesAsync("start 4");

        Task handingOver = node.Coordinator.HandOverAsync().AsTask();

        await watch.SeesAsync("told 4");
        Assert.Equal(0, node.Host.Transfers);
        ending.SetResult();
        await handingOver.InTimeAsync();
        Assert.Equal(1, node.Host.Transfers);
        await watch.StopAsync(CancellationToken.None);
    }

    [Fact]
    public async Task A_task_that_throws_restarts_with_an_increasing_backoff()
    {
        await using NodeWithFakeRaft node = new();
        using Watch watch = new(node) { Failures = 2 };
        await watch.StartAsync(CancellationToken.None);
        node.Host.Leads(term: 4);

        await Poll.UntilAsync("the first pause", () => watch.Lines.Length == 1 && node.Clock.ActiveTimers == 1);
        node.Clock.Advance(TimeSpan.FromSeconds(1));
        await Poll.UntilAsync("the second pause", () => watch.Lines.Length == 2 && node.Clock.ActiveTimers == 1);
        node.Clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(2, watch.Lines.Length);
        node.Clock.Advance(TimeSpan.FromSeconds(1));

        await watch.SeesAsync("start 4");
        await watch.StopAsync(CancellationToken.None);
    }

    [Fact]
    public async Task A_task_that_returns_logs_a_warning_that_says_when_it_starts_again()
    {
        await using NodeWithFakeRaft node = new();
        using Errand errand = new(node, node.Services.GetRequiredService<ILogger<Errand>>());
        await errand.StartAsync(CancellationToken.None);

        node.Host.Leads(term: 4);

        await Poll.UntilAsync(
            "a warning",
            () => node.Log.Lines.Any(line => line.StartsWith(
                "Warning: Singleton task Errand has returned. It restarts only when", StringComparison.Ordinal)));
        await errand.StopAsync(CancellationToken.None);
    }

    [Fact]
    public async Task A_task_that_ignores_its_cancellation_is_reported()
    {
        await using NodeWithFakeRaft node = new();
        TaskCompletionSource ending = new();
        using Watch watch = new(node, node.Services.GetRequiredService<ILogger<Watch>>()) { Ending = ending.Task };
        await watch.StartAsync(CancellationToken.None);
        node.Host.Leads(term: 4);
        await watch.SeesAsync("start 4");
        node.Host.Loses();
        await watch.SeesAsync("told 4");
        await Poll.UntilAsync("patience", () => node.Clock.ActiveTimers == 1);

        node.Clock.Advance(TimeSpan.FromSeconds(5));

        await Poll.UntilAsync(
            "a report", () => node.Log.Lines.Any(line => line.Contains("Singleton task Watch was canceled")));
        ending.SetResult();
        await watch.StopAsync(CancellationToken.None);
    }

    [Fact]
    public async Task Shutdown_stops_the_task()
    {
        await using NodeWithFakeRaft node = new();
        using Watch watch = new(node);
        await watch.StartAsync(CancellationToken.None);
        node.Host.Leads(term: 4);
        await watch.SeesAsync("start 4");

        await watch.StopAsync(CancellationToken.None).InTimeAsync();

        Assert.Contains("stop 4", watch.Lines);
    }

    private sealed class Errand(NodeWithFakeRaft node, ILogger logger) : SingletonTaskRunner(node.Coordinator, logger)
    {
        protected override string TaskName => "Errand";

        protected override Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Watch(NodeWithFakeRaft node, ILogger? logger = null)
        : SingletonTaskRunner(node.Coordinator, logger ?? NullLogger.Instance, TimeSpan.FromSeconds(1), node.Clock)
    {
        private readonly ConcurrentQueue<string> _lines = new();

        internal string[] Lines => [.. _lines];

        internal Task Ending { get; init; } = Task.CompletedTask;

        internal int Failures { get; set; }

        protected override string TaskName => "Watch";

        internal Task SeesAsync(string line) => Poll.UntilAsync(line, () => Lines.Contains(line));

        protected override async Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken)
        {
            if (Failures-- > 0)
            {
                _lines.Enqueue("fails");
                throw new InvalidOperationException("Not yet.");
            }

            FencingToken token = FencingToken;
            _lines.Enqueue($"start {token}");
            TaskCompletionSource told = new(TaskCreationOptions.RunContinuationsAsynchronously);
            await using (cancellationToken.Register(told.SetResult))
                await told.Task;
            if (!Ending.IsCompleted)
                _lines.Enqueue($"told {token}");
            await Ending;
            _lines.Enqueue($"stop {token}");
        }
    }
}
