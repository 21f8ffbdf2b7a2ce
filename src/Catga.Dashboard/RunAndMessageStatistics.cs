using Catga.Dashboard.Jobs;
using Catga.Dashboard.Messages;
using Catga.Dashboard.Queries;
using Catga.Jobs.Operating;
using Catga.Messaging;
using Catga.Outbox;

namespace Catga.Dashboard;

/// <summary>The statistics of runs and messages, which all open pages share.</summary>
/// <remarks>Those that the application does not have are null.</remarks>
internal sealed class RunAndMessageStatistics
{
    public RunAndMessageStatistics(
        IServiceProvider services, NodeQueryRunner queries, TimeProvider clock, IHostApplicationLifetime lifetime)
    {
        // A database client can block while it cancels a statement, and that must not delay the shutdown.
        CancellationTokenSource reads = new();
        lifetime.ApplicationStopping.Register(() => _ = reads.CancelAsync());
        CancellationToken stopping = reads.Token;
        if (TenantJobScheduler.FindUnrestricted(services) is { } scheduler)
        {
            JobReader jobs = new(scheduler, services);
            Jobs = new(queries, clock, jobs.ReadAsync, stopping);
            Queues = new(queries, clock, jobs.ReadQueuesAsync, stopping);
        }

        IOutboxOperations? operations = TenantOutboxOperations.Unrestricted(services.GetService<IOutboxOperations>());
        if (DeadLetterList.Choose(services) is { } list)
            Outbox = new(queries, clock, new OutboxReader(list, operations, clock).ReadAsync, stopping);
        if (IRestrictedFailedDeliveries.Unwrap(services.GetService<IFailedDeliveries>()) is { } deliveries
            && services.GetService<IMessageReceiver>() is not { Messages.Count: 0 })
        {
            Received = new(queries, clock, new FailedDeliveryReader(deliveries).ReadAsync, stopping);
        }
    }

    public CachedStatistic<JobsState>? Jobs { get; }

    public CachedStatistic<QueuesState>? Queues { get; }

    public CachedStatistic<OutboxFigures>? Outbox { get; }

    public CachedStatistic<FailedDeliverySummary>? Received { get; }

    /// <summary>Invalidates all statistics, so that an operator immediately sees the effect of an action.</summary>
    public void Forget()
    {
        Jobs?.Forget();
        Queues?.Forget();
        Outbox?.Forget();
        Received?.Forget();
    }
}
