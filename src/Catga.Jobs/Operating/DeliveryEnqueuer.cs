using Catga.Cluster;
using Catga.Delivery;
using Catga.Dispatch;
using Catga.Jobs.Execution;
using Catga.Jobs.Handlers;
using Catga.Jobs.Planning;
using Catga.Jobs.Queues;
using Catga.Messaging;
using Catga.Outbox;
using Microsoft.Extensions.Hosting;

namespace Catga.Jobs.Operating;

/// <summary>Turns deliveries into runs.</summary>
/// <remarks>
/// The transaction of such a run records the same reply as a direct delivery. So the handler takes effect once, even if
/// one process enqueues a run, and another one calls the handler for the same message.
/// </remarks>
internal sealed class DeliveryEnqueuer(
    IRunStore store,
    StoreAccessRouter access,
    HandlerDirectory directory,
    BackgroundHandlerRegistry handlers,
    RunFactory newRuns,
    EventTargetResolver events,
    TimeProvider clock,
    IHostEnvironment? environment = null,
    IBusQueueIdentity? bus = null) : IDeliveryQueue
{
    // Direct handlers keep the order of a key across classes, so the runs that replace their calls share one line.
    private const string AllDirectHandlers = "*";

    public async ValueTask<RecordedHandler[]> FindAbsentAsync(
        MessageEnvelope envelope, string origin, Type? content, CancellationToken cancellationToken)
    {
        HandlerList list = await ReadAsync(cancellationToken).ConfigureAwait(false);
        return await FindAbsentAsync(list, envelope, origin, content, cancellationToken).ConfigureAwait(false);
    }

    internal async ValueTask<RecordedHandler[]> FindAbsentAsync(
        HandlerList list, MessageEnvelope envelope, string origin, Type? content, CancellationToken cancellationToken)
    {
        if (list.Handlers.Length == 0)
            return [];

        // The content can name a derived type, whose handlers include those of its base.
        content = content == typeof(UnreadMessage) ? null : content;
        (string? Name, Type? Content) key = (list.ByMessage.Contains(envelope.Name) ? envelope.Name : null, content);
        RecordedHandler[] unserved = list.Unserved.GetOrAdd(
            key, static (key, state) => state.self.FindUnserved(state.list, key), (self: this, list));
        if (unserved.Length == 0)
            return [];

        HashSet<string> served = [];
        List<RecordedHandler> absent = [];
        foreach (RecordedHandler handler in unserved.Where(each => !served.Overlaps(NamesOf(each))))
        {
            if (origin == CommandContext.OutboxOrigin || (bus is not null && handler.BusQueue is { } queue
                && await bus.IsSameAsync(origin, handler.Application, queue, cancellationToken).ConfigureAwait(false)))
            {
                absent.Add(handler);
                served.UnionWith(NamesOf(handler));
            }
        }

        return [.. absent];
    }

    public bool IsOfThisApplication(RecordedHandler handler) =>
        handler.Application == (environment?.ApplicationName ?? "");

    public async Task EnqueueAsync(
        ArrivedEvent arrived, RecordedHandler handler, EventTarget[] served, CancellationToken cancellationToken)
    {
        Line? line = await FindLineAsync(arrived, handler.Name, handler.Queue, cancellationToken).ConfigureAwait(false);
        JobRun run = MessageRunConverter.WithServed(Create(arrived, handler.Name, handler.IsTransactional), served) with
        {
            Queue = line?.Queue ?? handler.Queue,
            Starts = MayBePoison(arrived) && handler.IsTransactional ? 1 : 0,
        };
        await AddAsync(arrived, run, line, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<bool> TryEnqueueAsync(
        ArrivedEvent arrived, EventTarget target, CancellationToken cancellationToken)
    {
        if (handlers.Find(target.Name) is not { } handler)
            return false;

        string? usual = handler.IsMarked ? handler.Settings.Queue : null;
        Line? line = await FindLineAsync(arrived, target.Name, usual, cancellationToken).ConfigureAwait(false)
            ?? (usual is null && MayBePoison(arrived) ? new(handler.Settings.Queue, AllDirectHandlers) : null);
        if ((line?.Queue ?? usual) is not { } queue)
            return false;

        JobRun run = handler.Enqueue(Create(arrived, target.Name, target.IsTransactional), arrived.Event);
        run = run with { Queue = queue, Starts = MayBePoison(arrived) && !handler.BeginsOnce ? 1 : 0 };
        await AddAsync(arrived, run, line, cancellationToken).ConfigureAwait(false);
        return true;
    }

    private RecordedHandler[] FindUnserved(HandlerList list, (string? Name, Type? Content) message)
    {
        (string? name, Type? content) = message;
        RecordedHandler[] recorded =
        [
            .. content is null ? [] : list.ByMessage[MessageNames.RecordedName(content)],
            .. name is null ? [] : list.ByMessage[name],
        ];
        HashSet<string> served = [.. content is null ? [] : events.Of(content).SelectMany(each => each.HandlerNames)];
        served.UnionWith([.. recorded.Where(each => served.Overlaps(each.Handlers)).SelectMany(NamesOf)]);
        return Array.FindAll(recorded, each => !served.Overlaps(NamesOf(each)));
    }

    private static IEnumerable<string> NamesOf(RecordedHandler handler) =>
        handler.Handlers.Concat(handler.Replaces ?? []);

    // The outbox does not count crashes, but runs do. In a queue, only the handler that kills its process fails.
    private static bool MayBePoison(ArrivedEvent arrived) => arrived.Envelope is OutboxMessage { IsInherited: true };

    private static string ClassOf(string handler) => handler[(handler.LastIndexOf(EventTarget.Separator) + 1)..];

    // Without a transaction, only the run ID shows that the message is a duplicate.
    private JobRun Create(ArrivedEvent arrived, string handler, bool isTransactional)
    {
        DateTimeOffset now = clock.GetUtcNow();
        return MessageRunConverter.Write(arrived, handler, now)
            with
        { StartAt = newRuns.NextStart(now), HasOwnId = !isTransactional };
    }

    /// <summary>A message joins the line in which an earlier one with its key waits, to keep their order.</summary>
    /// <returns>That line; null if the usual one applies.</returns>
    /// <remarks>
    /// A handler class has one line per key. Runs that Preview 9 has stored have one per event type. A handler without
    /// a usual queue is a direct one. An absent handler counts as direct if it has been in the shared line before.
    /// </remarks>
    private async ValueTask<Line?> FindLineAsync(
        ArrivedEvent arrived, string handler, string? usual, CancellationToken cancellationToken)
    {
        if (arrived.Envelope.Key is not { } key || !access.IsHere)
            return null;

        HandlerList list = await ReadAsync(cancellationToken).ConfigureAwait(false);
        Line[] shared = usual is null || LinesOf(AllDirectHandlers + ClassOf(handler)).Any()
            ? [.. LinesOf(AllDirectHandlers)]
            : [];
        IEnumerable<Line> own = LinesOf(ClassOf(handler)).Where(each => each.Queue != usual || shared is not []);
        foreach (Line line in LinesOf(handler).Concat(own).Concat(shared))
        {
            RunQuery query = new(line.Queue, RunStage.Ready, Max: 1) { IsOfOpen = true, Keys = [line.KeyOf(key)] };
            if (await store.Queues.FindAsync(query, cancellationToken).ConfigureAwait(false) is not [])
                return line;
        }

        return null;

        IEnumerable<Line> LinesOf(string owner) => list.OrderedQueuesOf(owner).Select(queue => new Line(queue, owner));
    }

    private async Task AddAsync(ArrivedEvent arrived, JobRun run, Line? line, CancellationToken cancellationToken)
    {
        if (arrived.Envelope.Key is { } key)
        {
            line ??= new(run.Queue!, ClassOf(run.Message));
            run = run with { Key = line.KeyOf(key) };
            string[] owners =
                line.Owner == AllDirectHandlers ? [line.Owner, line.Owner + ClassOf(run.Message)] : [line.Owner];
            string[] flags = Array.ConvertAll(owners, owner => HandlerList.OrderFlag(owner, line.Queue));
            HandlerList list = await ReadAsync(cancellationToken).ConfigureAwait(false);
            if (directory.IsUsed && !flags.All(list.Has))
                await directory.ChangeAsync(flags, [], cancellationToken).ConfigureAwait(false);
        }

        if (access.NeedsLeader)
            await access.AskThroughFailoverAsync(new EnqueueRun(run), cancellationToken).ConfigureAwait(false);
        else if (await store.TryAddAsync(run, cancellationToken).ConfigureAwait(false))
            store.Announce(run.Queue!);
    }

    private async ValueTask<HandlerList> ReadAsync(CancellationToken cancellationToken) =>
        directory.IsUsed ? await directory.ReadAsync(cancellationToken).ConfigureAwait(false) : directory.LastList;

    /// <summary>The runs of one queue that keep the order of their messages.</summary>
    private sealed record Line(string Queue, string Owner)
    {
        internal string KeyOf(string orderingKey) => RunKeys.OfOrder(Queue, Owner, orderingKey);
    }
}
