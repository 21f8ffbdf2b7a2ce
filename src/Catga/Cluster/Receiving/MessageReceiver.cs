using System.Collections.Frozen;
using System.Diagnostics;
using System.Reflection;
using Catga.Dispatch;
using Catga.Messaging;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Receiving;

/// <summary>Hands commands of a bus in with <see cref="ICommandReceiver"/>, and publishes its notifications.</summary>
internal sealed class MessageReceiver : IMessageReceiver
{
    private readonly FrozenDictionary<string, IncomingCommand> _commands;
    private readonly FrozenSet<string> _names;
    private readonly IdentifiedReader _reader;
    private readonly ICommandReceiver _receiver;
    private readonly IServiceScopeFactory _scopes;
    private readonly TimeProvider _clock;

    public MessageReceiver(
        IMessageRegistry registry,
        IRequestRegistry requests,
        MediatorRoot mediator,
        IdentifiedReader reader,
        LocalCommandReceiver local,
        IServiceScopeFactory scopes,
        TimeProvider clock,
        ICommandReceiver? cluster = null)
    {
        _commands = IncomingCommand.FindAll(requests);
        _reader = reader;
        _receiver = cluster ?? local;
        _scopes = scopes;
        _clock = clock;
        Messages =
        [
            .. from name in registry.Names
            let type = registry.TryGetType(name, out Type? known) ? known : null
            let incoming = type?.GetCustomAttribute<FromBusAttribute>(inherit: false)
            where incoming is not null
            where _commands.ContainsKey(name)
                || (type.IsAssignableTo(typeof(INotification))
                    && mediator.FindNotification(type).Subscriptions.Count > 0)
            select new IncomingMessage(name, type!) { Queue = incoming.Queue },
        ];
        _names = Messages.Select(message => message.Name).ToFrozenSet(StringComparer.Ordinal);
    }

    public IReadOnlyCollection<IncomingMessage> Messages { get; }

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
        if (!_names.Contains(envelope.Name))
        {
            throw new UndeliverableMessageException(
                envelope,
                "This service does not receive messages with this name. Add a handler for the message, and [FromBus] "
                + "to its type.");
        }

        object message = _reader.Read(envelope);
        if (_commands.TryGetValue(envelope.Name, out IncomingCommand? command))
        {
            CommandContext context = command.Describe(envelope, delivery);
            return await command.HandInAsync(_receiver, message, context, cancellationToken).ConfigureAwait(false);
        }

        return await TimeLimit.ApplyAsync<Unit>(
            delivery.Timeout,
            _clock,
            async limited =>
            {
                await InProcessMessageBus.DeliverAsync(_scopes, envelope, (INotification)message, limited)
                    .ConfigureAwait(false);
                return Unit.Value;
            },
            cancellationToken).ConfigureAwait(false);
    }
}
