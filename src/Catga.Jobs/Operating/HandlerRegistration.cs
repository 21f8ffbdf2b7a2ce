using Catga.Background;
using Catga.Delivering;
using Catga.Dispatch;
using Catga.Jobs.Handlers;
using Catga.Jobs.Queues;
using Catga.Jobs.Running;
using Catga.Messaging;
using Catga.Starting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Operating;

/// <summary>Records the handlers of this process. With a database, the start waits for that.</summary>
/// <remarks>
/// With the defaults of version 2, only an operator removes a record. An older program can remove and rename handlers
/// without a word, so there each start replaces the records of its application. A handler that a running process has
/// keeps its record until that process has gone.
/// </remarks>
internal sealed class HandlerRegistration(
    HandlerDirectory directory,
    RunningProcesses processes,
    RunRules rules,
    IRunStore store,
    DeclaredJobs jobs,
    RunChangeHandler runs,
    StoreAccess access,
    ChosenDefaults defaults,
    TimeProvider clock,
    ILogger<HandlerRegistration> logger,
    IHostEnvironment? environment = null,
    IBusQueues? bus = null) : BackgroundService
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan TimeToLeave = TimeSpan.FromSeconds(3);

    private readonly string _application = environment?.ApplicationName ?? "";
    private List<(string Entry, RecordedHandler Handler)> _retiring = [];
    private (string Entry, RecordedHandler Handler)[] _abandoned = [];

    internal bool IsComplete { get; private set; }

    private RecordedHandler[] Own => field ??= [.. rules.All.Select(Describe).OfType<RecordedHandler>()];

    // After a failure, the loop tries again and logs the reason.
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (!directory.IsUsed)
            return;

        if (!access.NeedsLeader)
            await RecordAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await base.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    // If the database does not answer, the lease expires. SQLite can block the thread, whatever the token says.
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
        using TimeLimit limit = new(TimeToLeave, clock.Real(), cancellationToken);
        CancellationToken late = limit.Token;
        await Task.Run(() => processes.LeaveAsync(late), late).WaitAsync(late)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new WorkRunner(FirstPause, (failure, pause) => JobLog.HandlersNotRecorded(logger, failure, pause), clock)
            .RunAsync(KeepAsync, stoppingToken);

    private static bool ShareMessage(RecordedHandler one, RecordedHandler other) =>
        one.Messages.Intersect(other.Messages).Any();

    private static bool AreSame(RecordedHandler one, RecordedHandler other) =>
        ShareMessage(one, other) && one.Handlers.Intersect(other.Handlers).Any();

    private async Task KeepAsync(CancellationToken cancellationToken)
    {
        while (access.NeedsLeader && !access.KnowsLeader)
            await Task.Delay(FirstPause, clock, cancellationToken).ConfigureAwait(false);
        if (!IsComplete)
            await RecordAsync(cancellationToken).ConfigureAwait(false);

        while (processes.IsUsed
            ? Own.Length + jobs.Names.Count + _retiring.Count + _abandoned.Length > 0
            : defaults.AreNew && Own.Length > 0)
        {
            TimeSpan pause = processes.IsUsed ? RunningProcesses.RenewalInterval : CheckInterval;
            await Task.Delay(pause, clock.Real(), cancellationToken).ConfigureAwait(false);
            HandlerList list = await processes.RenewAsync(Own, jobs.Names, cancellationToken).ConfigureAwait(false);
            await (defaults.AreNew ? RestoreAsync(list, cancellationToken) : RetireAsync(list, cancellationToken))
                .ConfigureAwait(false);
        }
    }

    // A process that has gone can have left another schedule, and an operator can have taken this one for dead.
    private async Task RestoreAsync(HandlerList list, CancellationToken cancellationToken)
    {
        if (rules.EachProcessPlansItsJobs)
        {
            await jobs.SaveAsync(store, processes.ExceptThoseOfLater(list, jobs.Names), cancellationToken)
                .ConfigureAwait(false);
        }

        RecordedHandler[] lost = [.. Own.Where(own => !list.Handlers.Any(each => AreSame(each.Handler, own)))];
        await directory.ChangeAsync([.. lost.Select(HandlerList.Write)], [], cancellationToken).ConfigureAwait(false);
        Array.ForEach(lost, handler => JobLog.RetiredTooEarly(logger, handler.Name));
    }

    private async Task RetireAsync(HandlerList list, CancellationToken cancellationToken)
    {
        foreach ((string entry, RecordedHandler gone) in _retiring.FindAll(each => !processes.Have(list, each.Handler)))
        {
            await directory.ChangeAsync([], [entry], cancellationToken).ConfigureAwait(false);
            ChangeRuns stop = new(new() { Name = gone.Name, State = JobRunState.Waiting }, RunAction.Stop);
            if (list.Handlers.All(each => each.Entry == entry || each.Handler.Name != gone.Name)
                && (await runs.HandleAsync(stop, cancellationToken).ConfigureAwait(false)).Value is > 0 and var count)
            {
                JobLog.Retired(logger, gone.Name, count);
            }

            _retiring.Remove((entry, gone));
        }

        (string Entry, RecordedHandler Handler)[] stopped = Array.FindAll(
            _abandoned, each => each.Handler.Application == _application || !processes.Have(list, each.Handler));
        await directory.ChangeAsync([], [.. stopped.Select(each => each.Entry)], cancellationToken)
            .ConfigureAwait(false);
        foreach ((_, RecordedHandler other) in stopped.Where(each => each.Handler.Application != _application))
            JobLog.RetiredForOther(logger, other.Name, other.Application);
        _abandoned = [];
    }

    // Without queues, an event waits in the outbox for an absent handler, and holds up its key for all others. So a
    // handler that this application has removed is also retired for the applications that do not run, unless they
    // start before the next renewal. The own record stays until then, so that a restart begins this again.
    private (string, RecordedHandler)[] FindAbandoned(
        HandlerList list, IEnumerable<(string Entry, RecordedHandler Handler)> removed) =>
    [
        .. from own in removed
           from other in list.Handlers
           where other.Handler.Application != _application && AreSame(own.Handler, other.Handler)
               && !processes.Have(list, other.Handler)
           from record in new[] { own, other }
           select record,
    ];

    private async Task RecordAsync(CancellationToken cancellationToken)
    {
        HandlerList list = await processes.RenewAsync(Own, jobs.Names, cancellationToken).ConfigureAwait(false);
        (string Entry, RecordedHandler Handler)[] before =
            [.. list.Handlers.Where(each => each.Handler.Application == _application)];
        RecordedHandler[] gone =
            [.. before.Select(each => each.Handler).Where(old => !Own.Any(own => AreSame(old, own)))];
        if (defaults.AreNew && gone.Length > 0)
            JobLog.HandlersAreGone(logger, StartReport.List(gone.Select(handler => handler.Name)));

        string[] current = [.. Own.Select(own => HandlerList.Write(own with { Replaces = FindReplaced(own) }))];
        (string Entry, RecordedHandler Handler)[] removed = defaults.AreNew ? [] :
        [
            .. before.Where(each => gone.Contains(each.Handler)
                && !Own.SelectMany(own => FindReplaced(own) ?? []).Intersect(each.Handler.Handlers).Any()),
        ];
        _retiring = store.WhyNoQueues is null ? [.. removed.Where(each => processes.Have(list, each.Handler))] : [];
        _abandoned = store.WhyNoQueues is null ? [] : [.. FindAbandoned(list, removed).Distinct()];
        IEnumerable<string> outdated = before.Except(_retiring).Except(_abandoned)
            .Where(each => !defaults.AreNew || !gone.Contains(each.Handler)).Select(each => each.Entry);
        await directory.ChangeAsync([.. current.Except(list.Entries)], [.. outdated.Except(current)], cancellationToken)
            .ConfigureAwait(false);
        IsComplete = true;

        string[]? FindReplaced(RecordedHandler own) => defaults.AreNew ? null
            : Array.Find(before, each => AreSame(each.Handler, own)).Handler is { } known ? known.Replaces
            : gone.Where(old => ShareMessage(old, own)).SelectMany(old => old.Handlers).ToArray() is [_, ..] names
                ? names
                : null;
    }

    private RecordedHandler? Describe(RunRule rule)
    {
        var handler = rule.Target as EventTarget;
        FromBusAttribute? fromBus = handler is null ? MessageReceiver.FindFromBus(rule.Target) : handler.FromBus;
        string? busQueue = fromBus is null ? null : bus?.Describe(fromBus.Queue);
        return handler is null && busQueue is null ? null : new(
            _application,
            rule.Target.RecordedName,
            [.. MessageNames.FormerOf(rule.Target.Type).Append(MessageNames.Of(rule.Target.Type)).Distinct()],
            handler?.HandlerNames ?? [""],
            rule.Settings.Queue,
            busQueue,
            rule.Target.IsTransactional);
    }
}
