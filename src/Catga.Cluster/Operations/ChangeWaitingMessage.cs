using Catga.Outbox;

namespace Catga.Cluster.Operations;

/// <summary>Asks the leader to stop a waiting outbox message, or to retry it without its backoff.</summary>
[MessageName("catga.waiting_message.change.v1")]
internal sealed record ChangeWaitingMessage(Guid Id, bool Stops) : ICommand;

internal sealed class ChangeWaitingMessageHandler(IOutboxOperations? outbox = null)
    : IRequestHandler<ChangeWaitingMessage>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(ChangeWaitingMessage request, CancellationToken cancellationToken)
    {
        if (TenantOutboxOperations.Unrestricted(outbox) is not IListedOutbox { List: var list })
            return new(CatgaError.Invalid("This outbox cannot change waiting messages."));
        return request.Stops
            ? list.StopAsync(request.Id, cancellationToken)
            : list.RetryNowAsync(request.Id, cancellationToken);
    }
}
