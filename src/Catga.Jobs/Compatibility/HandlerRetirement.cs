using Catga.Delivery;
using Catga.Jobs.Handlers;
using Catga.Jobs.Operating;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Compatibility;

/// <summary>Lets an application with the version 1 defaults silently remove and rename handlers.</summary>
/// <remarks>A handler's record is kept as long as a running process still has that handler.</remarks>
internal sealed class HandlerRetirement(
    HandlerDirectory directory,
    RunningProcessRegistry processes,
    IRunStore store,
    RunChangeHandler runs,
    ILogger<HandlerRetirement> logger,
    IHostEnvironment? environment = null) : IHandlerRetirement
{
    private readonly string _application = environment?.ApplicationName ?? "";
    private List<(string Entry, RecordedHandler Handler)> _retiringHandlers = [];
    private (string Entry, RecordedHandler Handler)[] _abandonedHandlers = [];

    public bool IsPending => _retiringHandlers.Count + _abandonedHandlers.Length > 0;

    public (RecordedHandler[] Own, IEnumerable<RecordedHandler> Kept) Begin(
        HandlerList list, RecordedHandler[] own, RecordedHandler[] before, RecordedHandler[] gone)
    {
        own = [.. own.Select(each => each with { Replaces = FindReplaced(each) })];
        (string Entry, RecordedHandler Handler)[] removed =
        [
            .. list.Handlers.Where(each => gone.Contains(each.Handler)
                && !own.SelectMany(handler => handler.Replaces ?? []).Intersect(each.Handler.Handlers).Any()),
        ];
        _retiringHandlers =
            store.WhyNoQueues is null ? [.. removed.Where(each => processes.HasHandler(list, each.Handler))] : [];
        _abandonedHandlers = store.WhyNoQueues is null ? [] : [.. FindAbandoned(list, removed).Distinct()];
        return (own, _retiringHandlers.Concat(_abandonedHandlers).Select(each => each.Handler));

        string[]? FindReplaced(RecordedHandler handler) => Array.Find(before, handler.IsSameAs) is { } known
            ? known.Replaces
            : gone.Where(handler.SharesMessageWith).SelectMany(old => old.Handlers).ToArray() is [_, ..] names
                ? names
                : null;
    }

    public async Task RetireAsync(HandlerList list, CancellationToken cancellationToken)
    {
        foreach ((string entry, RecordedHandler gone)
            in _retiringHandlers.FindAll(each => !processes.HasHandler(list, each.Handler)))
        {
            await directory.ChangeAsync([], [entry], cancellationToken).ConfigureAwait(false);
            ChangeRuns stop = new(new() { Name = gone.Name, State = JobRunState.Waiting }, RunAction.Stop);
            if (list.Handlers.All(each => each.Entry == entry || each.Handler.Name != gone.Name)
                && (await runs.HandleAsync(stop, cancellationToken).ConfigureAwait(false)).Value is > 0 and var count)
            {
                JobLog.Retired(logger, gone.Name, count);
            }

            _retiringHandlers.Remove((entry, gone));
        }

        (string Entry, RecordedHandler Handler)[] stopped = Array.FindAll(
            _abandonedHandlers,
            each => each.Handler.Application == _application || !processes.HasHandler(list, each.Handler));
        await directory.ChangeAsync([], [.. stopped.Select(each => each.Entry)], cancellationToken)
            .ConfigureAwait(false);
        foreach ((_, RecordedHandler other) in stopped.Where(each => each.Handler.Application != _application))
            JobLog.RetiredForOther(logger, other.Name, other.Application);
        _abandonedHandlers = [];
    }

    // Without queues, an event waits in the outbox for an absent handler, and blocks its key for all others. So a
    // handler that this application has removed is also retired for the applications that do not run, unless they start
    // before the next renewal. This application's record stays until then, so that a restart repeats the retirement.
    private (string, RecordedHandler)[] FindAbandoned(
        HandlerList list, IEnumerable<(string Entry, RecordedHandler Handler)> removed) =>
    [
        .. from own in removed
           from other in list.Handlers
           where other.Handler.Application != _application && own.Handler.IsSameAs(other.Handler)
               && !processes.HasHandler(list, other.Handler)
           from record in new[] { own, other }
           select record,
    ];
}
