using Catga.Delivery;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Messaging;
using Catga.RabbitMQ.Connections;
using Catga.Startup;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.RabbitMQ.Receiving;

/// <summary>Gives all applications that share tables one queue, and one name as the sender of their messages.</summary>
/// <remarks>
/// It decides on the first connection, because only the broker knows whether an application has a queue already. The
/// two names are agreed separately, so that an application which only sends cannot rename the queue, or the reverse.
/// </remarks>
internal sealed class SharedServiceNameResolver(
    IMessageReceiver receiver,
    CommandTargets commands,
    EventTargetResolver events,
    QueueTopology queues,
    ConsumedQueueRegistry consumed,
    SiblingApplicationBindings siblings,
    IEnumerable<ProcessPart> parts,
    IOptions<RabbitMqOptions> options,
    IHostEnvironment environment,
    IServiceProvider services,
    ILogger<SharedServiceNameResolver> logger,
    ISharedServiceMetadataStore? records = null)
{
    private readonly string _application = environment.ApplicationName;
    private bool _isAgreed;

    /// <summary>The name by which receivers recognize duplicates. It is final once there is a connection.</summary>
    internal string Sender { get; private set; } = environment.ApplicationName;

    /// <summary>Whether the queue can have a name other than that of this application.</summary>
    internal bool MayShareQueue => records is not null
        && options.Value is { Queue: null, DeclaresTopology: true }
        && !options.Value.Queues.ContainsKey(_application)
        && receiver.Messages.All(message => message.Queue != _application);

    internal async Task AgreeAsync(BrokerSession session, CancellationToken cancellationToken)
    {
        if (!_isAgreed && records is not null && await records.AreSharedAsync(cancellationToken).ConfigureAwait(false))
            await AgreeAsync(records, session, cancellationToken).ConfigureAwait(false);
        _isAgreed = true;
    }

    private async Task AgreeAsync(
        ISharedServiceMetadataStore shared, BrokerSession session, CancellationToken cancellationToken)
    {
        (CommandTarget Target, IncomingMessage Message)[] handlers =
            [.. from message in receiver.Messages from target in FindHandlers(message) select (target, message)];
        SharedServiceMetadataEntry[] classes = await CompareClassesAsync().ConfigureAwait(false);
        string? proposal = options.Value.Queue is null && receiver.Messages.Count > 0 ? _application : null;
        if (proposal is not null && MayShareQueue)
            await RequireOwnQueueAsync(shared, session, cancellationToken).ConfigureAwait(false);
        if (await shared.AgreeAsync("queue", proposal, cancellationToken).ConfigureAwait(false) is { } queue
            && queue != _application && MayShareQueue
            && !await session.HasQueueAsync(_application, cancellationToken).ConfigureAwait(false))
        {
            // Only now is it certain that the application which has named the queue has recorded its handlers.
            classes = await CompareClassesAsync().ConfigureAwait(false);

            // An application whose own name is on record keeps that queue.
            queues.Queue = await shared.AgreeAsync($"queue of {_application}", queue, cancellationToken)
                .ConfigureAwait(false) ?? _application;
            consumed.Arrange();
        }

        if (parts.Any(part => part.Kind == ProcessPartKind.Relay))
            Sender = await shared.AgreeAsync("sender", _application, cancellationToken).ConfigureAwait(false) ?? Sender;

        SharedServiceMetadataEntry[] sources = await shared.ReplaceAsync(
            "queue",
            _application,
            handlers.Select(each => (each.Target.RecordedName, queues.QueueOf(each.Message))),
            cancellationToken).ConfigureAwait(false);
        await siblings.JoinAsync(shared, receiver.Messages.ToLookup(queues.QueueOf), cancellationToken)
            .ConfigureAwait(false);

        // Both are only warnings, because an update changes one application before the other.
        RabbitMqLog.Named(logger, queues.Queue, Sender);
        WarningFilter warnings = new(services);
        if (Array.Find(classes, entry => entry.Differs) is { } rival && warnings.Allows(WarningCode.TwoServices))
            RabbitMqLog.TwoServices(logger, rival.Application, rival.Key, rival.Value);
        else if (Array.Find(sources, entry => entry.Differs) is { } twin && warnings.Allows(WarningCode.TwoQueues))
            RabbitMqLog.TwoQueues(logger, twin.Application, twin.Key, twin.Value);

        Task<SharedServiceMetadataEntry[]> CompareClassesAsync() => shared.ReplaceAsync(
            "class",
            _application,
            handlers.Select(each => (each.Target.RecordedName, ClassOf(each.Target))),
            cancellationToken);
    }

    // A replica records the queue before it declares it, so the record is read last.
    private async Task RequireOwnQueueAsync(
        ISharedServiceMetadataStore shared, BrokerSession session, CancellationToken cancellationToken)
    {
        if (await session.HasQueueAsync(_application, cancellationToken).ConfigureAwait(false)
            && await shared.AgreeAsync("queue", proposal: null, cancellationToken).ConfigureAwait(false) is null)
        {
            throw new InvalidOperationException(WarningFilter.Format(
                WarningCode.DefaultQueueName,
                $"The queue {_application} exists, but this service has never used it. If it belongs to another "
                + "service with this name, each would get only some of the messages. Set Catga:RabbitMq:Queue to a new "
                + $"name, or to {_application} if the queue is this service's."));
        }
    }

    // A renamed handler is identified by its former class name.
    private static string ClassOf(CommandTarget target) =>
        (target is EventTarget { HandlerNames: [var former, _, ..] }
            ? former
            : MessageNames.FullName(target.HandlerType)) + $" in {target.HandlerType.Assembly.GetName().Name}";

    private IEnumerable<CommandTarget> FindHandlers(IncomingMessage message) =>
        commands.Find(message.Type) is { } command ? [command]
        : message.Type.IsAssignableTo(typeof(INotification))
            ? events.Of(message.Type).Where(target => target.FromBus is { } bus && bus.Queue == message.Queue)
            : [];
}
