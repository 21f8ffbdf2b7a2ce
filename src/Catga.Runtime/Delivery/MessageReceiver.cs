using System.Diagnostics;
using System.Reflection;
using Catga.Cluster;
using Catga.Cluster.Receiving;
using Catga.Execution;
using Catga.Messaging;
using Catga.Redelivery;
using Catga.Telemetry;

namespace Catga.Delivery;

/// <summary>Submits the commands of a bus to <see cref="ICommandReceiver"/>, and delivers its events.</summary>
internal sealed class MessageReceiver(
    IMessageRegistry registry,
    CommandTargets commands,
    EventTargetResolver events,
    EventDeliveryDispatcher deliveries,
    IdentifiedMessageReader reader,
    ContextHeaders headers,
    ICommandReceiver receiver,
    WorkLogger<MessageReceiver> logger)
    : IMessageReceiver
{
    public IReadOnlyCollection<IncomingMessage> Messages =>
        field ??= [.. registry.Names.Order(StringComparer.Ordinal).SelectMany(Describe)];

    private ILookup<string, IncomingMessage> Entries =>
        field ??= Messages.ToLookup(message => message.Name, StringComparer.Ordinal);

    public async ValueTask<CatgaResult<Unit>> ReceiveAsync(
        MessageEnvelope envelope, MessageDelivery delivery, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(envelope);
        ArgumentNullException.ThrowIfNull(delivery);
        if (!Entries.Contains(envelope.Name) && registry.TryGetType(envelope.Name, out Type? renamed))
            envelope = envelope with { Name = registry.GetName(renamed) };
        using Activity? activity = MessageTrace.Start(envelope, delivery.System);
        using IDisposable? scope = WorkLogScope
            .OfDelivery(envelope.Id, envelope.Name, delivery.Origin, delivery.FailedAttempts + 1, envelope.Headers)
            .Begin(logger);
        try
        {
            CatgaResult<Unit> result = await HandleAsync(envelope, delivery, cancellationToken).ConfigureAwait(false);
            if (result.Error is { } error)
                activity?.SetStatus(ActivityStatusCode.Error, error.ToString());
            return result;
        }
        catch (Exception failure)
        {
            MessageTrace.Fail(activity, failure);
            throw;
        }
    }

    private IEnumerable<IncomingMessage> Describe(string name)
    {
        if (!registry.TryGetType(name, out Type? type))
            return [];

        IEnumerable<FromBusAttribute?> attributes =
            commands.Find(type) is { } command ? [FindFromBus(command)]
            : type.IsAssignableTo(typeof(INotification)) ? events.Of(type).Select(target => target.FromBus)
            : [];
        return attributes.OfType<FromBusAttribute>()
            .Select(each => new IncomingMessage(name, type) { Queue = each.Queue }).Distinct();
    }

    internal static FromBusAttribute? FindFromBus(CommandTarget command) => EventTargetResolver.ChooseFromBus(
        AttributeReader.Find<FromBusAttribute>(command.HandlerType),
        command.Type.GetCustomAttribute<FromBusAttribute>(inherit: false));

    private async ValueTask<CatgaResult<Unit>> HandleAsync(
        MessageEnvelope envelope, MessageDelivery delivery, CancellationToken cancellationToken)
    {
        bool isUnread = !Entries.Contains(envelope.Name);
        if (isUnread
            && !await deliveries.IsForOthersAsync(envelope, delivery.Origin, cancellationToken).ConfigureAwait(false))
        {
            throw new UndeliverableMessageException(
                envelope,
                "This service does not receive messages with this name. Add a handler for the message, and [FromBus] "
                + "to its type.")
            {
                IsUnknown = true,
            };
        }

        object message = isUnread
            ? new UnreadMessage()
            : await deliveries.ReadOrLeaveAsync(
                envelope, delivery.Origin, () => reader.Read(envelope, delivery.HasOwnSender), cancellationToken)
                .ConfigureAwait(false);
        isUnread = message is UnreadMessage;
        if (!isUnread && commands.Find(envelope.Name) is { } command)
        {
            using IDisposable? ofCommand =
                await deliveries.EnterAsync(delivery.Origin, name: null, [command], cancellationToken)
                    .ConfigureAwait(false);
            ArrivedMessage received =
                new(envelope, delivery, headers.Choose(envelope)) { Tenant = headers.Tenants?.Find(envelope.Headers) };
            return await SubmitAsync(command, message, received, cancellationToken).ConfigureAwait(false);
        }

        EventTarget[] targets = isUnread ? [] : SelectTargets(events.Of(message.GetType()), envelope, delivery);
        using IDisposable? ofEvent =
            await deliveries.EnterAsync(delivery.Origin, name: null, targets, cancellationToken).ConfigureAwait(false);
        ArrivedEvent arrived = new(envelope, delivery, headers.Choose(envelope), (INotification)message)
        {
            Tenant = headers.Tenants?.Find(envelope.Headers),
            MayBeRepeat = delivery.FailedAttempts > 0,
            OutlivesProcess = true,
        };
        return await deliveries.DeliverAsync(arrived, targets, cancellationToken).ConfigureAwait(false);
    }

    private EventTarget[] SelectTargets(EventTarget[] all, MessageEnvelope envelope, MessageDelivery delivery)
    {
        HashSet<string> meant = delivery.Progress?.Meant ?? [];
        foreach (string owed in delivery.Progress?.Owed.ToArray() ?? [])
        {
            if (owed.StartsWith(envelope.Name + EventTarget.Separator, StringComparison.Ordinal)
                && !Array.Exists(all, target => target.Name == owed))
            {
                MessagingLog.HandlerIsGone(logger, envelope.Id, owed);
            }
        }

        EventTarget[] chosen = Array.FindAll(all, target => FindEntry(target, envelope.Name) is { } entry
            && (delivery.Entry is null || delivery.Entry.Queue == entry.Queue || meant.Contains(target.Name)));
        meant.UnionWith(chosen.Select(target => target.Name));
        return chosen;
    }

    /// <summary>Finds the queue through which a handler gets the messages with a name; null if there is none.</summary>
    private IncomingMessage? FindEntry(EventTarget target, string name)
    {
        IncomingMessage? own = Entries[name].FirstOrDefault(entry => entry.Queue == target.FromBus?.Queue);
        Type declared = Entries[name].First().Type;
        if (target.Type == declared)
            return target.FromBus is null ? null : own;

        // The content specified a derived type, whose handlers have no separate binding.
        FromBusAttribute? ofMessage = AttributeReader.Find<FromBusAttribute>(declared);
        return (target.FromBus is null ? null : own)
            ?? Entries[name].FirstOrDefault(entry => ofMessage is not null && entry.Queue == ofMessage.Queue);
    }

    private async ValueTask<CatgaResult<Unit>> SubmitAsync(
        CommandTarget command, object message, ArrivedMessage arrived, CancellationToken cancellationToken)
    {
        (MessageEnvelope envelope, MessageDelivery delivery, _) = arrived;
        if (delivery.Progress?.Succeeded.Contains(command.RecordedName) == true)
            return Unit.Value;

        Guid id = RedeliveryPolicy.Broker.IdOf(envelope.Id, delivery.FailedAttempts, command.IsTransactional);
        long start = Stopwatch.GetTimestamp();
        CatgaError? error;
        try
        {
            error = (await command.SubmitAsync(receiver, message, arrived.Describe(id), cancellationToken)
                .ConfigureAwait(false)).Error;
        }
        catch (Exception failure)
        {
            DeliveryMetrics.Record(envelope, delivery, command, start, failure);
            throw;
        }

        DeliveryMetrics.Record(envelope, delivery, command, start, error is null ? null : new CatgaException(error));
        if (error is not null)
            return error;

        delivery.Progress?.Succeeded.Add(command.RecordedName);
        return Unit.Value;
    }
}
