using System.Diagnostics.Metrics;
using Catga.Outbox;
using Microsoft.Extensions.Hosting;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>Provides metrics about the outbox, with the names that the replicated store uses too.</summary>
/// <remarks>
/// Metrics collection does not wait for the database. Each collection gets the counts that the previous one requested,
/// and nothing is counted unless metrics are collected.
/// </remarks>
internal sealed class OutboxGauges(DatabaseOutbox outbox) : IHostedService, IDisposable
{
    private readonly CancellationTokenSource _stopped = new();
    private Meter? _meter;
    private Task _countTask = Task.CompletedTask;
    private volatile OutboxStatus? _latestStatus;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _meter = new Meter("Catga.Cluster");
        _meter.CreateObservableGauge(
            "catga.cluster.outbox.pending",
            () => Measure(static status => status.Pending),
            "{message}",
            "Messages in the outbox that are not published yet.");
        _meter.CreateObservableGauge(
            "catga.cluster.outbox.dead_letters",
            () => Measure(static status => status.Dead),
            "{message}",
            "Dead letters in the outbox.");
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        Dispose();
        return Task.CompletedTask;
    }

    public void Dispose()
    {
        _meter?.Dispose();
        _ = _stopped.CancelAsync();
    }

    private IEnumerable<Measurement<long>> Measure(Func<OutboxStatus, long> select)
    {
        OutboxStatus? latest = _latestStatus;
        if (_countTask.IsCompleted)
            _countTask = Task.Run(CountAsync);
        return latest is null ? [] : [new(select(latest))];
    }

    private async Task CountAsync()
    {
        try
        {
            _latestStatus = await outbox.GetStatusAsync(_stopped.Token).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // Other components report that the database is down. Stale counts would hide that.
            _latestStatus = null;
        }
    }
}
