using Catga.Messaging;
using Catga.Outbox;

namespace Catga.RabbitMQ.Receiving;

/// <summary>Restricts the failed messages to those of the caller's tenant, if it has one.</summary>
internal sealed class TenantFailedDeliveries(FailedMessageOperations all, CurrentTenant? current = null)
    : IRestrictedFailedDeliveries
{
    private readonly CurrentTenant? _tenant = current?.OfCaller;

    public IFailedDeliveries Unrestricted => all;

    public ValueTask<int> CountAsync(CancellationToken cancellationToken = default)
    {
        TenantOutboxOperations.RequireNoTenant(_tenant);
        return all.CountAsync(cancellationToken);
    }

    public ValueTask<IReadOnlyList<FailedDelivery>> GetFailedAsync(
        int max, CancellationToken cancellationToken = default) =>
        all.GetFailedAsync(max, _tenant?.Find(), cancellationToken);

    public ValueTask<int> SendAgainAsync(int max = int.MaxValue, CancellationToken cancellationToken = default) =>
        all.DecideAsync(max, FailureDecision.SendAgain, _tenant?.Find(), cancellationToken);

    public ValueTask<CatgaResult<Unit>> SendAgainAsync(Guid messageId, CancellationToken cancellationToken = default) =>
        all.DecideAsync(messageId, FailureDecision.SendAgain, _tenant?.Find(), cancellationToken);

    public ValueTask<CatgaResult<Unit>> DiscardAsync(Guid messageId, CancellationToken cancellationToken = default) =>
        all.DecideAsync(messageId, FailureDecision.Discard, _tenant?.Find(), cancellationToken);

    public ValueTask<int> DiscardAllAsync(CancellationToken cancellationToken = default) =>
        all.DecideAsync(int.MaxValue, FailureDecision.Discard, _tenant?.Find(), cancellationToken);
}
