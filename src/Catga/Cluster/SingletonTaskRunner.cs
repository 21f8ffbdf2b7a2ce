using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster;

/// <summary>
/// A background task that runs on the leader only. Derive from this class, and register it with
/// <c>AddSingletonTask</c>.
/// </summary>
/// <remarks>
/// <para>
/// The task starts when this node becomes the leader. It is cancelled when the node stops leading, and never runs twice
/// at the same time on one node. If it returns, it starts again when the node next becomes the leader. If it throws an
/// exception, it starts again after a pause, which grows up to 30 times the check interval.
/// </para>
/// <para>
/// After a change of leader, the task may run on two nodes until the old one has ended. To protect data from the old
/// leader, use the <see cref="FencingToken"/>.
/// </para>
/// </remarks>
public abstract class SingletonTaskRunner : BackgroundService
{
    private const int LongestPause = 30;
    private static readonly TimeSpan PatienceAfterCancellation = TimeSpan.FromSeconds(5);

    private readonly IClusterCoordinator _coordinator;
    private readonly TimeSpan _checkInterval;
    private readonly TimeProvider _clock;
    private LeadershipTerm? _leadershipTerm;

    /// <summary>Creates the task.</summary>
    /// <param name="coordinator">Tells when this node leads.</param>
    /// <param name="logger">The log, which the task can use as <c>_logger</c>.</param>
    /// <param name="checkInterval">The pause before a failed task starts again; more than zero. Default: 1 s.</param>
    /// <param name="clock">Measures the pauses. Default: the system clock.</param>
    protected SingletonTaskRunner(
        IClusterCoordinator coordinator, ILogger logger, TimeSpan? checkInterval = null, TimeProvider? clock = null)
    {
        ArgumentNullException.ThrowIfNull(coordinator);
        ArgumentNullException.ThrowIfNull(logger);
        _coordinator = coordinator;
        _logger = logger;
        _checkInterval = checkInterval ?? TimeSpan.FromSeconds(1);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(_checkInterval, TimeSpan.Zero, nameof(checkInterval));
        _clock = clock ?? TimeProvider.System;
    }

    /// <summary>The name of the task in the log.</summary>
    protected abstract string TaskName { get; }

    /// <summary>The log.</summary>
    [SuppressMessage("Naming", "CA1707", Justification = "Tasks of applications write to _logger.")]
    [SuppressMessage("Style", "IDE1006", Justification = "Tasks of applications write to _logger.")]
    protected ILogger _logger { get; }

    /// <summary>A number with which other systems can refuse a former leader.</summary>
    /// <exception cref="InvalidOperationException">The task is not running.</exception>
    protected FencingToken FencingToken => LeadershipTerm.FencingToken;

    /// <summary>The leadership under which the task runs.</summary>
    /// <exception cref="InvalidOperationException">The task is not running.</exception>
    protected LeadershipTerm LeadershipTerm =>
        _leadershipTerm ?? throw new InvalidOperationException($"The singleton task {TaskName} is not running.");

    /// <summary>Does the work of the leader.</summary>
    /// <param name="cancellationToken">
    /// Cancelled when this node stops leading, is about to hand leadership over, or stops.
    /// </param>
    /// <returns>A task that ends soon after the cancellation. It cannot start again on this node before that.</returns>
    protected abstract Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken);

    /// <inheritdoc/>
    protected sealed override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (!stoppingToken.IsCancellationRequested)
            {
                LeadershipTerm leadershipTerm =
                    await _coordinator.WaitForLeadershipAsync(stoppingToken).ConfigureAwait(false);
                await RunUnderAsync(leadershipTerm, stoppingToken).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The node stops, and the task has ended.
        }
    }

    private async Task RunUnderAsync(LeadershipTerm leadershipTerm, CancellationToken cancellationToken)
    {
        using IDisposable stay = leadershipTerm.DelayHandOver();
        using CancellationTokenSource end =
            CancellationTokenSource.CreateLinkedTokenSource(leadershipTerm.Ending, cancellationToken);
        _leadershipTerm = leadershipTerm;
        for (int failures = 0; !end.IsCancellationRequested;)
        {
            ClusterLog.TaskStarts(_logger, TaskName, leadershipTerm.Term);
            if (await RunOnceAsync(end.Token).ConfigureAwait(false) is not { } failure)
            {
                if (!end.IsCancellationRequested)
                    ClusterLog.TaskReturned(_logger, TaskName);
                break;
            }

            TimeSpan pause = _checkInterval * Math.Min(LongestPause, Math.Pow(2, failures++));
            ClusterLog.TaskFailed(_logger, failure, TaskName, pause);
            await Task.Delay(pause, _clock, end.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // A task that has returned waits for the next leadership term, and a hand-over need not wait for it.
        stay.Dispose();
        await Task.Delay(Timeout.InfiniteTimeSpan, _clock, end.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _leadershipTerm = null;
        ClusterLog.TaskEnded(_logger, TaskName, leadershipTerm.Term);
    }

    /// <summary>Runs the task once. Returns its exception; null if it returned or was cancelled.</summary>
    private async Task<Exception?> RunOnceAsync(CancellationToken cancellationToken)
    {
        // On another thread, because the task may do a lot of work before its first await.
        Task running = Task.Run(() => ExecuteInScopeAsync(cancellationToken), CancellationToken.None);
        Task reporting = ReportWhenIgnoredAsync(running, cancellationToken);
        try
        {
            await running.ConfigureAwait(false);
            return null;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return null;
        }
        catch (Exception failure)
        {
            return failure;
        }
        finally
        {
            await reporting.ConfigureAwait(false);
        }
    }

    /// <summary>Lets a database refuse the transactions of the task when another node has become the leader.</summary>
    private async Task ExecuteInScopeAsync(CancellationToken cancellationToken)
    {
        using IDisposable? scope = LeadershipTerm.Scope?.Enter(LeadershipTerm);
        await ExecuteLeaderTaskAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task ReportWhenIgnoredAsync(Task running, CancellationToken cancellationToken)
    {
        TaskCompletionSource cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using CancellationTokenRegistration registration = cancellationToken.Register(cancelled.SetResult);
        await Task.WhenAny(running, cancelled.Task).ConfigureAwait(false);
        long since = _clock.GetTimestamp();
        while (!running.IsCompleted)
        {
            using CancellationTokenSource awake = new();
            Task patience = Task.Delay(PatienceAfterCancellation, _clock, awake.Token);
            await Task.WhenAny(running, patience).ConfigureAwait(false);
            if (!running.IsCompleted)
                ClusterLog.TaskIgnoresCancellation(_logger, TaskName, _clock.GetElapsedTime(since));
            await awake.CancelAsync().ConfigureAwait(false);
        }
    }
}
