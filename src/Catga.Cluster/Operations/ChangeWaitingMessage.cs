using Catga.Outbox;

namespace Catga.Cluster.Operations;

/// <summary>Lets the leader stop a message of the outbox, or end the pause before its next attempt.</summary>
[MessageName("catga.waiting_message.change.v1")]
internal sealed record ChangeWaitingMessage(Guid Id, bool Stops) : ICommand;

internal sealed class ChangeWaitingMessageHandler(IOutboxOperations? outbox = null)
    : IRequestHandler<ChangeWaitingMessage>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(ChangeWaitingMessage request, CancellationToken cancellationToken)
    {
        if (outbox is not IListedOutbox { List: var list })
            return new(CatgaError.Invalid("This outbox cannot change waiting messages."));
        return request.Stops
            ? list.StopAsync(request.Id, cancellationToken)
            : list.RetryNowAsync(request.Id, cancellationToken);
    }
}
