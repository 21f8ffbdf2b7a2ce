using System.Diagnostics.CodeAnalysis;
using Catga.Background;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster;

/// <summary>
/// A background task that runs only on the leader. Derive from this class, and register it with
/// <c>AddSingletonTask</c>.
/// </summary>
/// <remarks>
/// <para>
/// The task starts when this node becomes the leader and is canceled when the node loses leadership. It never runs
/// concurrently with itself on one node. If it throws, it restarts after a backoff of up to 30 times the check
/// interval. If it keeps throwing, another node takes over. <see cref="AfterReturn"/> specifies what happens if it
/// returns.
/// </para>
/// <para>
/// After a leader change, the task may run on two nodes until the old instance ends. To protect data from the former
/// leader, use the <see cref="FencingToken"/>.
/// </para>
/// </remarks>
public abstract class SingletonTaskRunner : BackgroundService
{
    // As for a keyed task, this many quick failures in a row move the task to another node.
    private const int FailuresUntilHandOver = 3;

    private static readonly TimeSpan QuickFailure = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan HangThreshold = TimeSpan.FromSeconds(5);

    private readonly IClusterCoordinator _coordinator;
    private readonly TimeSpan _checkInterval;
    private readonly TimeProvider _clock;
    private LeadershipTerm? _leadershipTerm;
    private int _quickFailures;

    /// <summary>Creates the task.</summary>
    /// <param name="coordinator">Reports when this node is the leader.</param>
    /// <param name="logger">The logger, which is available to the task as <c>_logger</c>.</param>
    /// <param name="checkInterval">The delay before a failed task restarts; greater than zero. Default: 1 s.</param>
    /// <param name="clock">Measures the backoff. Default: the system clock.</param>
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

    /// <summary>Reports the task's progress to the health check; null if the task is not monitored.</summary>
    internal virtual StallTracker? Progress => null;

    /// <summary>Whether the task belongs to Catga, whose stores check their own tokens.</summary>
    internal virtual bool IsBuiltIn => false;

    /// <summary>Identifies the task among processes. <see cref="TaskName"/> could differ between them.</summary>
    internal virtual string SharedName => GetType().Name;

    /// <summary>The name of the task in the log.</summary>
    protected abstract string TaskName { get; }

    /// <summary>What happens if the task returns while this node is still the leader.</summary>
    /// <value>Default: <see cref="AfterReturn.Report"/>.</value>
    protected virtual AfterReturn AfterReturn => AfterReturn.Report;

    /// <summary>The logger.</summary>
    [SuppressMessage("Naming", "CA1707", Justification = "Tasks of applications write to _logger.")]
    [SuppressMessage("Style", "IDE1006", Justification = "Tasks of applications write to _logger.")]
    protected ILogger _logger { get; }

    /// <summary>A token that other systems can use to reject a former leader.</summary>
    /// <exception cref="InvalidOperationException">The task is not running.</exception>
    protected FencingToken FencingToken => LeadershipTerm.FencingToken;

    /// <summary>The leadership term in which the task runs.</summary>
    /// <exception cref="InvalidOperationException">The task is not running.</exception>
    protected LeadershipTerm LeadershipTerm =>
        _leadershipTerm ?? throw new InvalidOperationException($"The singleton task {TaskName} is not running.");

    /// <summary>Performs the leader's work.</summary>
    /// <param name="cancellationToken">
    /// Canceled when this node loses leadership, is about to transfer it, or shuts down.
    /// </param>
    /// <returns>
    /// A task that completes soon after cancellation. The work cannot restart on this node until then.
    /// </returns>
    protected abstract Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken);

    /// <inheritdoc/>
    protected sealed override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!IsBuiltIn)
            (_coordinator as IListsSingletonTasks)?.AddSingletonTask(SharedName);
        RestartingTaskRunner runner = new(
            _checkInterval, (failure, delay) => ClusterLog.TaskFailed(_logger, failure, TaskName, delay), _clock,
            Progress);
        return runner.RunAsync<Permit>(WaitForPermitAsync, RunUnderAsync, stoppingToken);
    }

    private async ValueTask<Permit?> WaitForPermitAsync(CancellationToken cancellationToken)
    {
        // A substitute returns no term, unless the test has configured one.
        LeadershipTerm? term = await _coordinator.WaitForLeadershipAsync(cancellationToken).ConfigureAwait(false);
        return new(term ?? await SubstituteCluster.Of(_coordinator).WaitForLeadershipAsync(cancellationToken)
            .ConfigureAwait(false));
    }

    private async Task RunUnderAsync(Permit permit, CancellationToken cancellationToken)
    {
        LeadershipTerm term = _leadershipTerm = permit.Term;
        ClusterLog.TaskStarts(_logger, TaskName, term.Term);

        // A database can then reject the transactions of the task when another node has become the leader.
        using IDisposable? scope = term.Scope?.Enter(term);
        long start = _clock.GetTimestamp();
        bool hasReturned = false;
        try
        {
            await RunAndWatchAsync(term, cancellationToken).ConfigureAwait(false);
            hasReturned = true;
            _quickFailures = 0;
            cancellationToken.ThrowIfCancellationRequested();

            if (AfterReturn == AfterReturn.Restart)
                throw new InvalidOperationException("The task returned while this node is still the leader.");
            if (AfterReturn == AfterReturn.Report)
            {
                term.EndedTasks.Enqueue(TaskName);
                ClusterLog.TaskReturned(_logger, TaskName);
            }

            // A task that has returned waits for the next leadership term, and a hand-over need not wait for it.
            await permit.DisposeAsync().ConfigureAwait(false);
            await Task.Delay(Timeout.InfiniteTimeSpan, _clock, cancellationToken).ConfigureAwait(false);
        }
        catch (CatgaException fenced) when (LeaderWork.IsRefusal(fenced.Error))
        {
            // The database has noticed the next leader first. That is no failure, if this node follows in time.
            await Task.Delay(_checkInterval, _clock, cancellationToken).ConfigureAwait(false);
            throw;
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            term.TaskRestarts?.Invoke(TaskName);
            _quickFailures = !hasReturned && _clock.GetElapsedTime(start) < QuickFailure ? _quickFailures + 1 : 0;
            if (_quickFailures >= FailuresUntilHandOver && !IsBuiltIn)
                term.Resign?.Invoke($"the singleton task {TaskName} keeps failing");
            throw;
        }
        finally
        {
            _leadershipTerm = null;
            if (cancellationToken.IsCancellationRequested)
                ClusterLog.TaskEnded(_logger, TaskName, term.Term);
        }
    }

    /// <summary>Runs the task once, and logs an error if it keeps running after cancellation.</summary>
    private async Task RunAndWatchAsync(LeadershipTerm term, CancellationToken cancellationToken)
    {
        LeaderWork? work = IsBuiltIn ? null : term.Scope?.BeginWork(term, $"the task {TaskName}");

        // On another thread, because the task may do a lot of work before its first await.
        Task running = Task.Run(() => ExecuteLeaderTaskAsync(cancellationToken), CancellationToken.None);
        await running.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        for (long since = _clock.GetTimestamp(); !running.IsCompleted;)
        {
            await running.WaitAsync(HangThreshold, _clock, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!running.IsCompleted)
                ClusterLog.TaskIgnoresCancellation(_logger, TaskName, _clock.GetElapsedTime(since));
        }

        work?.End();
        await running.ConfigureAwait(false);
    }

    /// <summary>A leadership term as the task's permit. A hand-over waits until the permit is released.</summary>
    private sealed class Permit(LeadershipTerm term) : IExclusiveWorkPermit
    {
        private readonly IDisposable _stay = term.DelayHandOver();

        public CancellationToken Ending => term.Ending;

        internal LeadershipTerm Term => term;

        public ValueTask DisposeAsync()
        {
            _stay.Dispose();
            return default;
        }
    }
}
