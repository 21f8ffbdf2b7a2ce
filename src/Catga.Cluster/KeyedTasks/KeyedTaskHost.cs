using System.Diagnostics.Metrics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.Background;
using Catga.Cluster.Engines;
using Catga.Cluster.Leadership;
using Catga.Cluster.Operations;
using Catga.Cluster.Telemetry;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Cluster.KeyedTasks;

/// <summary>Runs and periodically balances this node's keyed tasks, and hands their keys over at shutdown.</summary>
internal sealed class KeyedTaskHost(
    IEnumerable<KeyedTaskDefinition> definitions,
    KeyedTaskServices shared,
    IClusterEngine engine,
    NodeReports reports,
    IOptions<RaftClusterConfiguration> cluster)
    : LifecycleService, IShutdownHandOverParticipant, IHealthCheck, IDisposable
{
    public const string HealthCheck = "catga-tasks";

    /// <summary>The name of the report, which is a JSON array with a sentence for each problem.</summary>
    public const string Report = "keyed-tasks.v1";

    private static readonly TimeSpan LeavePollInterval = TimeSpan.FromMilliseconds(20);

    private readonly ChangeSignal _changed = new();
    private readonly CancellationTokenSource _leavingSource = new();
    private readonly CancellationTokenSource _stopped = new();
    private readonly TaskCompletionSource _firstRound = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Meter _meter = new(ClusterTelemetry.MeterName);
    private volatile KeyedTaskCoordinator[] _tasks = [];
    private volatile bool _isDrained;
    private Task _rounds = Task.CompletedTask;
    private TaskCompletionSource<bool>? _hurried;

    public IReadOnlyList<KeyedTaskCoordinator> Tasks => _tasks;

    public KeyedTaskServices SharedServices => shared;

    /// <summary>Completes when this node has had its first round, in which it joins the others.</summary>
    public Task FirstRound => _firstRound.Task;

    /// <summary>The latest pause between rounds, for tests. It is completed while a round is due or running.</summary>
    public Task LatestPause { get; private set; } = Task.CompletedTask;

    private KeyProblem[] Problems => [.. _tasks.SelectMany(task => task.Problems)];

    public override Task StartingAsync(CancellationToken cancellationToken) => engine.FencingRefusal is { } reason
        ? throw new InvalidOperationException(
            $"AddSingletonTasks() needs locks, but this cluster cannot grant them. {reason}")
        : Task.CompletedTask;

    // Starts after other hosted services, because tasks may need what they prepare, such as database tables.
    public override Task StartedAsync(CancellationToken cancellationToken)
    {
        _tasks =
            [.. definitions.Select(task =>
                new KeyedTaskCoordinator(task, engine.Status.NodeId, shared, _changed.Fire))];
        reports.Add(Report, () => JsonSerializer.Serialize(
            Array.ConvertAll(Problems, problem => problem.Text), KeyedTaskJson.Default.StringArray));
        _meter.CreateObservableGauge(
            ClusterTelemetry.UnservedKeys,
            () => _tasks.Select(task => new Measurement<long>(
                task.UnservedKeys,
                KeyValuePair.Create<string, object?>(ClusterTelemetry.Node, shared.Node),
                KeyValuePair.Create<string, object?>(ClusterTelemetry.TaskName, task.Definition.Name))),
            "{key}",
            "Keys that no node runs, or whose task keeps failing.");

        // The code that starts the host must not pass on its context, such as its transaction.
        RestartingTaskRunner runner =
            new(shared.Round, (failure, _) => KeyedTaskLog.RoundFailed(shared.Logger, failure), shared.Clock);
        CancellationToken stopped = _stopped.Token;
        using (ExecutionContext.SuppressFlow())
            _rounds = Task.Run(() => runner.RunAsync(RunAsync, stopped), CancellationToken.None);

        return Task.CompletedTask;
    }

    public async Task HandOverAsync(CancellationToken cancellationToken)
    {
        Cancel(_leavingSource);
        await _rounds.WaitAsync(cluster.Value.HandOverTimeout, shared.Clock, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // A task that needs longer than the hand-over keeps its key for as long as the host waits.
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        Cancel(_leavingSource);
        await _rounds.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (KeyedTaskCoordinator task in _tasks.Where(task => task.Runs.Count > 0))
        {
            KeyedTaskLog.NotEnded(
                shared.Logger, task.Definition.Name, KeyListFormatter.Join([.. task.Runs.Select(each => each.Key)]));
        }

        Dispose();
    }

    /// <summary>Cancels all tasks, but releases no locks. Token sources without timers need no disposal.</summary>
    public void Dispose()
    {
        Cancel(_stopped);
        Cancel(_leavingSource);
        _meter.Dispose();
    }

    /// <summary>Gives all keys to other nodes, and takes none until <see cref="Resume"/>.</summary>
    /// <returns>A task that completes when other nodes have had the time to take the keys.</returns>
    public async Task DrainAsync(CancellationToken cancellationToken)
    {
        (string Task, string Key)[] keys = ListKeys();
        _isDrained = true;
        Wake();
        while (Array.Exists(_tasks, task => task.Runs.Count > 0))
            await Task.Delay(LeavePollInterval, shared.Clock, cancellationToken).ConfigureAwait(false);
        await WaitUntilGrantedAsync(keys, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Takes keys again, even those that have failed here.</summary>
    public void Resume()
    {
        _isDrained = false;
        foreach (KeyedTaskCoordinator task in _tasks)
            task.Hints.ForgetFailures();
        Wake();
    }

    /// <summary>Begins the next round early.</summary>
    public void Wake() => _changed.Fire();

    // Restarting an unhealthy node would only move the failure, so the check reports Degraded by default.
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(Problems is { Length: > 0 } problems
            ? new HealthCheckResult(
                context.Registration.FailureStatus, string.Join(' ', problems.Select(each => each.WithoutKeys)))
            : HealthCheckResult.Healthy($"This node has {_tasks.Sum(task => task.Runs.Count)} keys"));

    /// <summary>Runs a round that skips all waiting periods, for tests.</summary>
    /// <returns>Whether the round has found nothing to do.</returns>
    public Task<bool> BalanceNowAsync()
    {
        TaskCompletionSource<bool> round = new(TaskCreationOptions.RunContinuationsAsynchronously);
        round = Interlocked.CompareExchange(ref _hurried, round, null) ?? round;
        _changed.Fire();
        return round.Task;
    }

    private void Cancel(CancellationTokenSource source)
    {
        _ = source.CancelAsync();
        foreach (KeyedTaskRunner runner in _tasks.SelectMany(task => task.Runs))
            runner.End();
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        CancellationToken leaving = _leavingSource.Token;
        while (!leaving.IsCancellationRequested)
        {
            Task changed = _changed.Next;
            Task released = shared.Locks.NextRelease;
            TaskCompletionSource<bool>? hurried = Interlocked.Exchange(ref _hurried, null);
            await Task.WhenAll(_tasks.Select(task => task.ReleaseEndedAsync(cancellationToken))).ConfigureAwait(false);
            CatgaResult<KeyHoldersSnapshot> view = await shared.Locks.ReadAsync(leaving).ConfigureAwait(false);
            if (!leaving.IsCancellationRequested)
                await ReassignAsync(view, skipsDelays: hurried is not null, cancellationToken).ConfigureAwait(false);

            _firstRound.TrySetResult();
            hurried?.SetResult(Array.TrueForAll(_tasks, task => task.IsSettled));
            await PauseAsync(changed, released, leaving).ConfigureAwait(false);
        }

        await LeaveAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task ReassignAsync(
        CatgaResult<KeyHoldersSnapshot> view, bool skipsDelays, CancellationToken cancellationToken)
    {
        foreach (KeyedTaskCoordinator task in _tasks)
            task.RecordPausedKeys(view);
        if (_isDrained)
        {
            // During a grace period, no other node could take the keys.
            if (view is { IsSuccess: true, Value.IsInGracePeriod: false })
                await Task.WhenAll(_tasks.Select(task => task.LeaveAsync(cancellationToken))).ConfigureAwait(false);
            return;
        }

        await Task.WhenAll(_tasks.Select(task => task.PrepareAsync(view, skipsDelays, cancellationToken)))
            .ConfigureAwait(false);
        Dictionary<string, KeyAssignmentPlan> plans = Plan(view);
        bool[] areRead = await Task.WhenAll(_tasks.Select(
            task => task.ConfirmKeysAsync(view, plans[task.Definition.Name], cancellationToken))).ConfigureAwait(false);
        if (areRead.Contains(true))
            plans = Plan(view);
        await Task.WhenAll(_tasks.Select(
            task => task.FollowAsync(view, plans[task.Definition.Name], skipsDelays, cancellationToken)))
            .ConfigureAwait(false);
    }

    private Dictionary<string, KeyAssignmentPlan> Plan(CatgaResult<KeyHoldersSnapshot> view) =>
        KeyAssignmentPlan.Create(
            shared.Node,
            _tasks.ToDictionary(
                task => task.Definition.Name, task => task.Keys ?? Enumerable.Empty<string>(), StringComparer.Ordinal),
            view.IsSuccess ? view.Value.Tasks : KeyHolders.Read([]),
            shared.Options.MaxKeys);

    private (string Task, string Key)[] ListKeys() =>
        [.. _tasks.SelectMany(task => task.Runs, (task, runner) => (task.Definition.Name, runner.Key))];

    private async Task PauseAsync(Task changed, Task released, CancellationToken cancellationToken)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        LatestPause = Task.WhenAny(changed, released, Task.Delay(shared.Round, shared.Clock, over.Token));
        await LatestPause.ConfigureAwait(false);
        await over.CancelAsync().ConfigureAwait(false);
    }

    private async Task LeaveAsync(CancellationToken cancellationToken)
    {
        (string Task, string Key)[] keys = ListKeys();
        await Task.WhenAll(_tasks.Select(task => task.LeaveAsync(cancellationToken))).ConfigureAwait(false);
        while (Array.Exists(_tasks, task => task.Runs.Count > 0))
        {
            Task changed = _changed.Next;
            await Task.WhenAll(_tasks.Select(task => task.ReleaseEndedAsync(cancellationToken))).ConfigureAwait(false);
            if (Array.Exists(_tasks, task => task.Runs.Count > 0))
                await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        await WaitUntilGrantedAsync(keys, cancellationToken).ConfigureAwait(false);
    }

    // The next leader grants no locks in its grace period, so this leader waits until other nodes hold its keys.
    private async Task WaitUntilGrantedAsync((string Task, string Key)[] keys, CancellationToken cancellationToken)
    {
        using TimeLimit limit = new(shared.Round * 3, shared.Clock, cancellationToken);
        while (engine.Leadership is not null && !limit.Token.IsCancellationRequested
            && await shared.Locks.ReadAsync(limit.Token).ConfigureAwait(false)
                is { IsSuccess: true, Value: { IsInGracePeriod: false } snapshot }
            && Array.Exists(keys, each => snapshot.Tasks.GetValueOrDefault(each.Task) is { Nodes.Count: > 0 } holders
                && !holders.NodeOfKey.ContainsKey(each.Key)))
        {
            await Task.Delay(LeavePollInterval, shared.Clock, cancellationToken).ConfigureAwait(false);
        }
    }
}

[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(KeysReleased))]
internal sealed partial class KeyedTaskJson : JsonSerializerContext;
