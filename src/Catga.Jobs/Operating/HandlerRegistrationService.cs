using Catga.Background;
using Catga.Delivery;
using Catga.Dispatch;
using Catga.Jobs.Execution;
using Catga.Jobs.Handlers;
using Catga.Jobs.Queues;
using Catga.Messaging;
using Catga.Startup;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Operating;

/// <summary>Records the handlers of this process. With a database, startup waits for that.</summary>
/// <remarks>Only an operator removes a record, because its handler may come back, or may have moved.</remarks>
internal sealed class HandlerRegistrationService(
    HandlerDirectory directory,
    RunningProcessRegistry processes,
    BackgroundHandlerRegistry handlers,
    IRunStore store,
    DeclaredJobs jobs,
    StoreAccessRouter access,
    TimeProvider clock,
    ILogger<HandlerRegistrationService> logger,
    IHostEnvironment? environment = null,
    IBusQueueIdentity? bus = null) : BackgroundService
{
    private static readonly TimeSpan InitialBackoff = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan TimeToLeave = TimeSpan.FromSeconds(3);

    private readonly string _application = environment?.ApplicationName ?? "";

    internal bool IsComplete { get; private set; }

    private RecordedHandler[] OwnHandlers => field ??= [.. handlers.All.Select(Describe).OfType<RecordedHandler>()];

    // After a failure, the loop tries again and logs the reason.
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (!directory.IsUsed)
            return;

        if (!access.NeedsLeader)
            await RecordAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await base.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    // If the database does not respond, the lease expires. SQLite can block the thread despite cancellation.
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
        using TimeLimit limit = new(TimeToLeave, clock.Real(), cancellationToken);
        CancellationToken late = limit.Token;
        await Task.Run(() => processes.LeaveAsync(late), late).WaitAsync(late)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => new RestartingTaskRunner(
            InitialBackoff, (failure, pause) => JobLog.HandlersNotRecorded(logger, failure, pause), clock)
            .RunAsync(RegisterAndRenewAsync, stoppingToken);

    private async Task RegisterAndRenewAsync(CancellationToken cancellationToken)
    {
        while (access.NeedsLeader && !access.KnowsLeader)
            await Task.Delay(InitialBackoff, clock, cancellationToken).ConfigureAwait(false);
        if (!IsComplete)
            await RecordAsync(cancellationToken).ConfigureAwait(false);

        while (OwnHandlers.Length + (processes.IsUsed ? jobs.Names.Count : 0) > 0)
        {
            TimeSpan pause = processes.IsUsed ? RunningProcessRegistry.RenewalInterval : CheckInterval;
            await Task.Delay(pause, clock.Real(), cancellationToken).ConfigureAwait(false);
            HandlerList list =
                await processes.RenewAsync(OwnHandlers, jobs.Names, cancellationToken).ConfigureAwait(false);
            await RestoreAsync(list, cancellationToken).ConfigureAwait(false);
        }
    }

    // A stopped process may have left another schedule, and an operator may have retired this process's handlers.
    private async Task RestoreAsync(HandlerList list, CancellationToken cancellationToken)
    {
        if (store is ISharedJobStore)
        {
            await jobs.SaveAsync(store, processes.ExceptThoseOfLater(list, jobs.Names), cancellationToken)
                .ConfigureAwait(false);
        }

        RecordedHandler[] lost = [.. OwnHandlers.Where(own => !list.Handlers.Any(each => own.IsSameAs(each.Handler)))];
        await directory.ChangeAsync([.. lost.Select(HandlerList.Write)], [], cancellationToken).ConfigureAwait(false);
        Array.ForEach(lost, handler => JobLog.RetiredTooEarly(logger, handler.Name));
    }

    private async Task RecordAsync(CancellationToken cancellationToken)
    {
        HandlerList list = await processes.RenewAsync(OwnHandlers, jobs.Names, cancellationToken).ConfigureAwait(false);
        RecordedHandler[] before =
            [.. list.Handlers.Select(each => each.Handler).Where(each => each.Application == _application)];
        RecordedHandler[] gone = Array.FindAll(before, old => !OwnHandlers.Any(old.IsSameAs));
        if (gone.Length > 0)
            JobLog.HandlersAreGone(logger, StartupReport.List(gone.Select(handler => handler.Name)));

        string[] current = Array.ConvertAll(OwnHandlers, HandlerList.Write);
        IEnumerable<string> outdated = list.Handlers
            .Where(each => before.Contains(each.Handler) && !gone.Contains(each.Handler)).Select(each => each.Entry);
        await directory.ChangeAsync([.. current.Except(list.Entries)], [.. outdated.Except(current)], cancellationToken)
            .ConfigureAwait(false);
        IsComplete = true;
    }

    private RecordedHandler? Describe(BackgroundHandlerDescriptor descriptor)
    {
        var handler = descriptor.Target as EventTarget;
        FromBusAttribute? fromBus = handler is null ? MessageReceiver.FindFromBus(descriptor.Target) : handler.FromBus;
        string? busQueue = fromBus is null ? null : bus?.Describe(fromBus.Queue);
        return handler is null && busQueue is null ? null : new(
            _application,
            descriptor.Target.RecordedName,
            [.. MessageNames.FormerOf(descriptor.Target.Type).Append(MessageNames.Of(descriptor.Target.Type))
                .Distinct()],
            handler?.HandlerNames ?? [""],
            descriptor.Settings.Queue,
            busQueue,
            descriptor.Target.IsTransactional);
    }
}
