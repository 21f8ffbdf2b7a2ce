using Catga.Cluster;
using Catga.Cluster.Operations;
using Catga.Dashboard.Lists;
using Catga.Outbox;

namespace Catga.Dashboard.Messages;

/// <summary>Changes messages of the outbox. In a cluster, only the leader may do that.</summary>
internal sealed class OutboxActionExecutor(
    IOutboxOperations? operations = null, IOutboxDeadLetters? deadLetters = null, IClusterMessenger? messenger = null)
{
    public ValueTask<CatgaResult<Unit>> ChangeAsync(
        OperatorAction action, Guid id, bool isDead, CancellationToken cancellationToken) => action switch
        {
            OperatorAction.Discard => SendAsync(
                new DiscardDeadLetter(id), new DeadLettersHandler(operations), cancellationToken),
            OperatorAction.Retry when isDead => SendAsync(
                new ReplayDeadLetter(id), new ReplayDeadLetterHandler(deadLetters ?? operations), cancellationToken),
            _ => SendAsync(
                new ChangeWaitingMessage(id, Stops: action == OperatorAction.Stop),
                new ChangeWaitingMessageHandler(operations),
                cancellationToken),
        };

    private async ValueTask<CatgaResult<Unit>> SendAsync<TCommand>(
        TCommand command, IRequestHandler<TCommand, Unit> handler, CancellationToken cancellationToken)
        where TCommand : ICommand =>
        messenger is null
            ? await handler.HandleAsync(command, cancellationToken).ConfigureAwait(false)
            : (await messenger.SendToLeaderAsync(command, cancellationToken).ConfigureAwait(false)).Result;
}
