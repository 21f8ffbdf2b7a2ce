using System.Diagnostics;
using System.Reflection;
using Catga.Background;
using Catga.Cluster.Commands;
using Catga.Dispatch;
using Catga.Messaging;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Receiving;

/// <summary>Hands commands of a bus in with <see cref="ICommandReceiver"/>, and publishes its notifications.</summary>
internal sealed class MessageReceiver(
    IMessageRegistry registry,
    CommandTargets commands,
    MediatorRoot mediator,
    IdentifiedReader reader,
    ICommandReceiver receiver,
    IServiceScopeFactory scopes,
    TimeProvider clock)
    : IMessageReceiver
{
    private readonly SortedList<string, IncomingMessage> _messages = new(
        (from name in registry.Names
         let type = registry.TryGetType(name, out Type? known) ? known : null
         let incoming = type?.GetCustomAttribute<FromBusAttribute>(inherit: false)
         where incoming is not null
         where commands.Find(name) is not null
             || (type.IsAssignableTo(typeof(INotification)) && mediator.FindNotification(type).Subscriptions.Count > 0)
         select new IncomingMessage(name, type!) { Queue = incoming.Queue }).ToDictionary(message => message.Name),
        StringComparer.Ordinal);

    public IReadOnlyCollection<IncomingMessage> Messages => field ??= [.. _messages.Values];

    public async ValueTask<CatgaResult<Unit>> ReceiveAsync(
        MessageEnvelope envelope, MessageDelivery delivery, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(envelope);
        ArgumentNullException.ThrowIfNull(delivery);
        using Activity? activity = MessageTrace.Start(envelope, delivery.System);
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

    private async ValueTask<CatgaResult<Unit>> HandleAsync(
        MessageEnvelope envelope, MessageDelivery delivery, CancellationToken cancellationToken)
    {
        if (!_messages.ContainsKey(envelope.Name))
        {
            throw new UndeliverableMessageException(
                envelope,
                "This service does not receive messages with this name. Add a handler for the message, and [FromBus] "
                + "to its type.");
        }

        object message = reader.Read(envelope);
        if (commands.Find(envelope.Name) is { } command)
        {
            CatgaResult<object?> result = await command
                .HandInAsync(receiver, message, Describe(command, envelope, delivery), cancellationToken)
                .ConfigureAwait(false);
            return result.Error is { } error ? error : Unit.Value;
        }

        using TimeLimit limit = new(delivery.Timeout, clock, cancellationToken);
        try
        {
            await InProcessMessageBus.DeliverAsync(scopes, envelope, (INotification)message, limit.Token)
                .ConfigureAwait(false);
            return Unit.Value;
        }
        catch (OperationCanceledException) when (limit.HasPassed)
        {
            return limit.Error;
        }
    }

    private static CommandContext Describe(CommandTarget command, MessageEnvelope envelope, MessageDelivery delivery) =>
        new()
        {
            // A transaction records only successes, so that the next attempt runs. Without one, a node of a cluster
            // also remembers the failure as the answer to this id.
            CommandId = command.IsTransactional || delivery.FailedAttempts == 0
                ? envelope.Id
                : AttemptIds.Of(envelope.Id, delivery.FailedAttempts),
            Timeout = delivery.Timeout,
            Caller = delivery.Sender,
            Origin = delivery.Origin,
            IsFirst = delivery is { IsFirst: true, FailedAttempts: 0 },
            Envelope = envelope,
        };
}
