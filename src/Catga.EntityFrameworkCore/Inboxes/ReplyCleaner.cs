using Catga.Background;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Inboxes;

/// <summary>Removes expired replies soon after startup, and then once an hour.</summary>
internal sealed class ReplyCleaner(
    ApplicationDatabase database,
    ReplyStatements replies,
    StalledWorkMonitor monitor,
    TimeProvider clock,
    ILogger<ReplyCleaner> logger)
    : BackgroundService
{
    // An application can migrate its database while it starts.
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    private readonly StallTracker _progress = monitor.Watch("replies");
    private Task _begin = Task.CompletedTask;

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        _begin = Task.Delay(Soon, clock, CancellationToken.None);
        return base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await _begin.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await new RestartingTaskRunner(
            Soon, (failure, pause) => DatabaseInboxLog.CleaningFailed(logger, failure, pause), clock, _progress)
            .RunAsync(CleanAsync, stoppingToken).ConfigureAwait(false);
    }

    private async Task CleanAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            _progress.Begin();
            while (await database.RunAsync(replies.RemoveSomeExpiredAsync, cancellationToken).ConfigureAwait(false))
                _progress.RecordProgress();
            _progress.MarkIdle();
            await Task.Delay(Interval, clock, cancellationToken).ConfigureAwait(false);
        }
    }
}
