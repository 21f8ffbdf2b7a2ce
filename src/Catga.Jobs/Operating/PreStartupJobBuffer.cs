using System.Collections.Concurrent;
using Catga.Background;
using Catga.Jobs.Queues;
using Catga.Redelivery;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Operating;

/// <summary>Stores the jobs that the application saved before startup, when there was no leader yet.</summary>
/// <remarks>If the process exits first, the application saves them again at its next startup.</remarks>
internal sealed class PreStartupJobBuffer(
    StoreAccessRouter access, TimeProvider clock, ILogger<PreStartupJobBuffer> logger, IHostApplicationLifetime? host =
        null)
    : BackgroundService
{
    private static readonly TimeSpan InitialBackoff = TimeSpan.FromSeconds(1);

    private readonly ConcurrentQueue<ChangeJob> _waitingChanges = new();
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();

    /// <summary>Defers a change if it cannot be stored before the application has started.</summary>
    internal bool TryKeep(ChangeJob change)
    {
        lock (_lock)
        {
            if (host is not { ApplicationStarted.IsCancellationRequested: false } || !access.NeedsLeader
                || (_waitingChanges.IsEmpty && access.KnowsLeader))
            {
                return false;
            }

            _waitingChanges.Enqueue(change);
            return true;
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using (host?.ApplicationStarted.Register(_started.SetResult))
            await _started.Task.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await new RestartingTaskRunner(
            InitialBackoff, (failure, pause) => JobLog.StoreFailed(logger, failure, pause), clock)
            .RunAsync(SaveAsync, stoppingToken).ConfigureAwait(false);
    }

    private async Task SaveAsync(CancellationToken cancellationToken)
    {
        while (NextChange() is { } change)
        {
            CatgaResult<Unit> saved = await access.Sender.SendAsync(change, cancellationToken).ConfigureAwait(false);
            if (!TerminalErrors.IsTerminal(saved.Error))
                throw new CatgaException(saved.Error!);
            if (saved.Error is { } refusal)
                JobLog.NotSaved(logger, change.Name, refusal.Message);
            _waitingChanges.TryDequeue(out _);
        }
    }

    private ChangeJob? NextChange()
    {
        lock (_lock)
            return _waitingChanges.TryPeek(out ChangeJob? change) ? change : null;
    }
}
