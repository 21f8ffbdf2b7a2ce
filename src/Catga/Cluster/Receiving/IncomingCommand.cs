using System.Collections.Frozen;
using Catga.Messaging;

namespace Catga.Cluster.Receiving;

/// <summary>A command that can come from a bus.</summary>
/// <param name="isTransactional">Whether the handler runs in a transaction.</param>
internal abstract class IncomingCommand(bool isTransactional)
{
    /// <summary>Finds the commands that have a handler in this process.</summary>
    /// <returns>The commands by their names.</returns>
    internal static FrozenDictionary<string, IncomingCommand> FindAll(IRequestRegistry requests)
    {
        Collector collector = new();
        requests.Accept(collector);
        return collector.Commands.ToFrozenDictionary(StringComparer.Ordinal);
    }

    /// <summary>Describes the next attempt to handle a message.</summary>
    internal CommandContext Describe(MessageEnvelope envelope, MessageDelivery delivery) => new()
    {
        // A transaction records only successes, so that the next attempt runs. Without one, a node of a cluster also
        // remembers the failure as the answer to this id.
        CommandId = isTransactional || delivery.FailedAttempts == 0
            ? envelope.Id
            : AttemptIds.Of(envelope.Id, delivery.FailedAttempts),
        Timeout = delivery.Timeout,
        Caller = delivery.Sender,
        Origin = delivery.Origin,
        IsFirst = delivery is { IsFirst: true, FailedAttempts: 0 },
    };

    /// <summary>Has the command handled.</summary>
    /// <returns>A success, or the error. Nobody needs the response.</returns>
    internal abstract ValueTask<CatgaResult<Unit>> HandInAsync(
        ICommandReceiver receiver, object command, CommandContext context, CancellationToken cancellationToken);

    private sealed class Collector : IRequestVisitor
    {
        internal Dictionary<string, IncomingCommand> Commands { get; } = new(StringComparer.Ordinal);

        public void Visit<TRequest, TResponse>(string name, IReadOnlyList<Type> behaviors)
            where TRequest : IRequest<TResponse> =>
            Commands[name] = new IncomingCommand<TRequest, TResponse>(
                behaviors.Contains(typeof(TransactionalBehavior<TRequest, TResponse>)));
    }
}

internal sealed class IncomingCommand<TRequest, TResponse>(bool isTransactional) : IncomingCommand(isTransactional)
    where TRequest : IRequest<TResponse>
{
    internal override async ValueTask<CatgaResult<Unit>> HandInAsync(
        ICommandReceiver receiver, object command, CommandContext context, CancellationToken cancellationToken)
    {
        CatgaResult<TResponse> result = await receiver
            .ReceiveAsync((IRequest<TResponse>)command, context, cancellationToken).ConfigureAwait(false);
        return result.Error is { } error ? error : Unit.Value;
    }
}
