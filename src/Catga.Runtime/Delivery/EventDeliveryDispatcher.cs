using System.Diagnostics;
using System.Runtime.ExceptionServices;
using Catga.Background;
using Catga.Cluster;
using Catga.Execution;
using Catga.Messaging;
using Catga.Messaging.Values;
using Catga.Outbox;
using Catga.Redelivery;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.Delivery;

/// <summary>Delivers an event of the outbox or of a bus to each handler that has not succeeded with it yet.</summary>
internal sealed class EventDeliveryDispatcher(
    CommandExecutor executor,
    CommandScope commands,
    HandlerSuccessRecorder records,
    HungHandlers hung,
    IServiceProvider services,
    IOptions<OutboxRelayOptions> outboxOptions,
    TimeProvider clock,
    BackgroundConnections? connections = null)
{
    // Resolved lazily to break a cycle: the runs need the mediator, which can need a bus, which needs this class.
    private IDeliveryQueue? Runs => field ??= services.GetService<IDeliveryQueue>();

    /// <summary>Whether another process has a handler for a message that this one does not know.</summary>
    internal async ValueTask<bool> IsForOthersAsync(
        MessageEnvelope envelope, string origin, CancellationToken cancellationToken) =>
        Runs is not null
        && await Runs.FindAbsentAsync(envelope, origin, content: null, cancellationToken).ConfigureAwait(false)
            is not [];

    /// <summary>Reads a message. If only another release can, it becomes a run for each recorded handler.</summary>
    /// <returns>The message, or an <see cref="UnreadMessage"/>.</returns>
    internal async ValueTask<object> ReadOrLeaveAsync(
        MessageEnvelope envelope, string origin, Func<object> read, CancellationToken cancellationToken)
    {
        try
        {
            return read();
        }
        catch (UndeliverableMessageException failure) when (failure.InnerException is UnreadableValueException)
        {
            if (!await IsForOthersAsync(envelope, origin, cancellationToken).ConfigureAwait(false))
                throw;
            return new UnreadMessage();
        }
    }

    /// <summary>Waits for a connection slot, if any of the handlers needs a database connection.</summary>
    internal ValueTask<IDisposable?> EnterAsync(
        string origin, string? name, IReadOnlyList<CommandTarget> targets, CancellationToken cancellationToken) =>
        connections is not null && !commands.Context.IsDelivery
        && (targets.Count == 0
            || targets.Any(each => each.IsTransactional || each is EventTarget { IsBackground: true }))
            ? connections.EnterAsync(origin, name, cancellationToken)
            : default;

    /// <summary>Calls the handlers one after the other. One that fails does not keep the others from running.</summary>
    /// <returns>A success, or a timeout error.</returns>
    /// <exception cref="AggregateException">Some handlers have failed.</exception>
    internal ValueTask<CatgaResult<Unit>> DeliverAsync(
        ArrivedEvent arrived, EventTarget[] targets, CancellationToken cancellationToken) =>
        arrived.Envelope is OutboxMessage { IsInherited: true, Key: not null } inherited && Runs is not null
            ? TakeOverAsync(arrived, inherited, targets, cancellationToken)
            : DispatchAsync(arrived, targets, cancellationToken);

    // A run makes the later events with its key runs too, so it is the last resort for a poison event.
    private async ValueTask<CatgaResult<Unit>> TakeOverAsync(
        ArrivedEvent arrived, OutboxMessage inherited, EventTarget[] targets, CancellationToken cancellationToken)
    {
        if (await records.BeginTakeoverAsync(arrived, cancellationToken).ConfigureAwait(false) is not { } end)
            return await DispatchAsync(arrived, targets, cancellationToken).ConfigureAwait(false);

        try
        {
            ArrivedEvent ordinary = arrived with { Envelope = inherited with { IsInherited = false } };
            return await DispatchAsync(ordinary, targets, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await records.RememberAsync(arrived, [end]).ConfigureAwait(false);
        }
    }

    private async ValueTask<CatgaResult<Unit>> DispatchAsync(
        ArrivedEvent arrived, EventTarget[] targets, CancellationToken cancellationToken)
    {
        MessageDelivery delivery = arrived.Delivery;
        RecordedHandler[] absent = arrived.OutlivesProcess && Runs is not null
            ? await Runs.FindAbsentAsync(arrived.Envelope, delivery.Origin, arrived.Event.GetType(), cancellationToken)
                .ConfigureAwait(false)
            : [];
        IEnumerable<string> names = targets.Select(each => each.Name).Concat(absent.Select(each => each.Name));
        bool usesRecords = delivery.Progress is null && targets.Length + absent.Length > 1;
        HashSet<string> succeeded = delivery.Progress?.Succeeded
            ?? (usesRecords ? await records.FindAsync(arrived, names, cancellationToken).ConfigureAwait(false) : []);
        using TimeLimit limit = new(delivery.Timeout, clock, cancellationToken);
        bool isComplete = false;
        try
        {
            // An absent handler of this application may be a local one under its former name. So its run is added last,
            // and lists the handlers that have had the event. A retry does not let it wait for them again.
            ILookup<bool, RecordedHandler> isLast = absent.ToLookup(
                each => targets.Length > 0 && delivery.FailedAttempts == 0 && Runs!.IsOfThisApplication(each));
            if (arrived.OutlivesProcess && Runs is not null)
            {
                await EnqueueAbsentAsync(arrived, isLast[false], targets, succeeded, limit.Token).ConfigureAwait(false);
                await EnqueueLocalAsync(arrived, targets, succeeded, limit.Token).ConfigureAwait(false);
            }

            try
            {
                await RunAllAsync(arrived, targets, succeeded, limit.Token).ConfigureAwait(false);
            }
            catch (AggregateException) when (!limit.Token.IsCancellationRequested)
            {
                await EnqueueAbsentAsync(arrived, isLast[true], targets, succeeded, limit.Token).ConfigureAwait(false);
                throw;
            }

            await EnqueueAbsentAsync(arrived, isLast[true], targets, succeeded, limit.Token).ConfigureAwait(false);
            isComplete = true;
            return Unit.Value;
        }
        catch (OperationCanceledException) when (limit.HasPassed)
        {
            return limit.Error;
        }
        finally
        {
            if (usesRecords && !isComplete)
                await records.RememberAsync(arrived, succeeded).ConfigureAwait(false);
        }
    }

    // Each attempt starts with a different handler, so that one that uses up the timeout cannot starve the others.
    private static EventTarget[] Arrange(EventTarget[] targets, int failedAttempts)
    {
        bool isFree = Array.TrueForAll(targets, each => each.Subscription.Order == targets[0].Subscription.Order);
        int first = isFree && targets.Length > 0 ? failedAttempts % targets.Length : 0;
        return first == 0 ? targets : [.. targets[first..], .. targets[..first]];
    }

    private async Task EnqueueAbsentAsync(
        ArrivedEvent arrived,
        IEnumerable<RecordedHandler> absent,
        EventTarget[] targets,
        HashSet<string> succeeded,
        CancellationToken cancellationToken)
    {
        foreach (RecordedHandler handler in absent.Where(each => !succeeded.Contains(each.Name)))
        {
            EventTarget[] served = Array.FindAll(targets, each => succeeded.Contains(each.Name));
            await Runs!.EnqueueAsync(arrived, handler, served, cancellationToken).ConfigureAwait(false);
            succeeded.Add(handler.Name);
        }
    }

    private async Task EnqueueLocalAsync(
        ArrivedEvent arrived, EventTarget[] targets, HashSet<string> succeeded, CancellationToken cancellationToken)
    {
        foreach (EventTarget target in targets.Where(each => !succeeded.Contains(each.Name)))
        {
            if (await Runs!.TryEnqueueAsync(arrived, target, cancellationToken).ConfigureAwait(false))
                succeeded.Add(target.Name);
        }
    }

    private async Task RunAllAsync(
        ArrivedEvent arrived, EventTarget[] targets, HashSet<string> succeeded, CancellationToken cancellationToken)
    {
        List<Exception> failures = [];
        foreach (EventTarget target in Arrange(targets, arrived.Delivery.FailedAttempts))
        {
            if (succeeded.Contains(target.Name))
                continue;

            if (await TryHandleAsync(arrived, target, cancellationToken).ConfigureAwait(false) is not { } failure)
            {
                succeeded.Add(target.Name);
                continue;
            }

            bool isCancelled = failure is OperationCanceledException && cancellationToken.IsCancellationRequested;
            if (isCancelled && failures.Count == 0)
                ExceptionDispatchInfo.Throw(Failures.Of(target.HandlerType, failure));

            failures.Add(target.Route.Subscriptions.Count > 1 ? Failures.Of(target.HandlerType, failure) : failure);
            if (isCancelled)
                break;
        }

        if (failures.Count > 0)
            throw new AggregateException(failures);
    }

    private async ValueTask<Exception?> TryHandleAsync(
        ArrivedEvent arrived, EventTarget target, CancellationToken cancellationToken)
    {
        long start = Stopwatch.GetTimestamp();
        Exception? failure;
        using IDisposable watch =
            hung.Watch(target.HandlerType, arrived.Envelope.Id, whenHung: null, cancellationToken);
        try
        {
            failure = await SendAsync(arrived, target, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception thrown)
        {
            failure = thrown;
        }

        if (failure is not null)
            FailureDetails.RecordHandler(target.HandlerType, failure);
        DeliveryMetrics.Record(arrived.Envelope, arrived.Delivery, target, start, failure);
        return failure;
    }

    private async ValueTask<Exception?> SendAsync(
        ArrivedEvent arrived, EventTarget target, CancellationToken cancellationToken)
    {
        CommandContext context = arrived.Describe(RedeliveryPolicy.Event.IdOf(
            arrived.Envelope.Id, arrived.Delivery.FailedAttempts, target.IsTransactional, clock.GetUtcNow()));
        if (target.NeedsLeader)
        {
            TimeSpan timeout =
                context.Timeout == Timeout.InfiniteTimeSpan ? outboxOptions.Value.Timeout : context.Timeout;
            CatgaResult<Unit> answer = await services.GetRequiredService<IEventForwarder>()
                .SendAsync(target, arrived.Event, context with { Timeout = timeout }, cancellationToken)
                .ConfigureAwait(false);
            return answer.Error is { } refusal ? new CatgaException(refusal) : null;
        }

        // The timeout of the delivery covers all handlers.
        CommandOutcome<object?> outcome = await executor.ExecuteAsync(
            new(target, context, arrived.Envelope.Payload)
            { History = ReplyLookupRange.Whole, HasOwnLimit = false },
            (scope, token) => target.SendAsync(scope, arrived.Event, token),
            cancellationToken).ConfigureAwait(false);
        return outcome.Exception ?? (outcome.Result.Error is { } error ? new CatgaException(error) : null);
    }
}
