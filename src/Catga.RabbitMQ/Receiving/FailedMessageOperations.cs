using Catga.Messaging;
using Catga.RabbitMQ.Connections;
using Catga.Tenancy;

namespace Catga.RabbitMQ.Receiving;

/// <summary>Lists the failed messages for operators, and replays or discards them on request.</summary>
internal sealed class FailedMessageOperations(
    BrokerConnection connection, FailedQueue queue, QueueTopology queues, ConsumedQueueRegistry consumed,
    PendingRetryTracker retries)
    : IFailedDeliveries, IDeliveryAdministration, IDisposable
{
    // While one caller holds messages, another one would not see them.
    private readonly SemaphoreSlim _mutex = new(1);
    private IReadOnlyList<FailedDelivery> _cachedFailures = [];
    private (int Count, int Max) _cacheKey;

    public ValueTask<int> CountAsync(CancellationToken cancellationToken = default) =>
        RunExclusiveAsync(queue.CountAsync, cancellationToken);

    public ValueTask<IReadOnlyList<FailedDelivery>> GetFailedAsync(
        int max, CancellationToken cancellationToken = default) => GetFailedAsync(max, tenant: null, cancellationToken);

    // The dashboard polls every second. Reading moves the messages, so they are read only when the count changes.
    internal ValueTask<IReadOnlyList<FailedDelivery>> GetFailedAsync(
        int max, Tenant? tenant, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, 1);
        if (tenant is not null)
            return RunExclusiveAsync(token => ReadAsync(max, tenant, token), cancellationToken);

        return RunExclusiveAsync(
            async token =>
            {
                int count = await queue.CountAsync(token).ConfigureAwait(false);
                if (_cacheKey.Count != count || _cacheKey.Max < int.Min(max, count))
                {
                    _cachedFailures = await ReadAsync(max, tenant: null, token).ConfigureAwait(false);
                    _cacheKey = (count, max);
                }

                return _cachedFailures.Count <= max ? _cachedFailures : [.. _cachedFailures.Take(max)];
            },
            cancellationToken);
    }

    public ValueTask<int> SendAgainAsync(int max = int.MaxValue, CancellationToken cancellationToken = default) =>
        DecideAsync(max, FailureDecision.SendAgain, tenant: null, cancellationToken);

    public ValueTask<CatgaResult<Unit>> SendAgainAsync(Guid messageId, CancellationToken cancellationToken = default) =>
        DecideAsync(messageId, FailureDecision.SendAgain, tenant: null, cancellationToken);

    public ValueTask<CatgaResult<Unit>> DiscardAsync(Guid messageId, CancellationToken cancellationToken = default) =>
        DecideAsync(messageId, FailureDecision.Discard, tenant: null, cancellationToken);

    public ValueTask<int> DiscardAllAsync(CancellationToken cancellationToken = default) =>
        DecideAsync(int.MaxValue, FailureDecision.Discard, tenant: null, cancellationToken);

    public ValueTask<int> DecideAsync(IReadOnlySet<Guid> failureIds, bool discards, CancellationToken cancellationToken)
    {
        FailureDecision decision = discards ? FailureDecision.Discard : FailureDecision.SendAgain;
        return DecideAsync(
            failureIds.Count,
            message => failureIds.Contains(message.FailureId) ? decision : FailureDecision.Keep,
            cancellationToken);
    }

    public async ValueTask<(int Waiting, int Retried)> CountWaitingAsync(CancellationToken cancellationToken)
    {
        _ = await connection.GetSessionAsync(cancellationToken).ConfigureAwait(false);
        int waiting = 0;
        int delayed = retries.LocalCount;
        foreach (ConsumedQueue source in consumed.All)
            waiting += await queue.CountAsync(source.Queue, cancellationToken).ConfigureAwait(false);
        foreach (TimeSpan delay in queues.Delays)
            delayed += await queue.CountAsync(queues.RetryQueue(delay), cancellationToken).ConfigureAwait(false);
        return (waiting, delayed);
    }

    public IReadOnlyList<RetriedDelivery> ListRetried() => retries.List();

    public void Dispose() => _mutex.Dispose();

    private async Task<IReadOnlyList<FailedDelivery>> ReadAsync(
        int max, Tenant? tenant, CancellationToken cancellationToken)
    {
        List<FailedDelivery> found = [];
        await queue.OfferAsync(
            message =>
            {
                if (found.Count == max)
                    return FailureDecision.Stop;
                if (tenant?.IsIn(message.Headers) != false)
                    found.Add(message);
                return FailureDecision.Keep;
            },
            cancellationToken).ConfigureAwait(false);
        return [.. found.OrderBy(message => message.FailedAt)];
    }

    internal ValueTask<int> DecideAsync(
        int max, FailureDecision decision, Tenant? tenant, CancellationToken cancellationToken) => DecideAsync(
        max, message => tenant?.IsIn(message.Headers) != false ? decision : FailureDecision.Keep, cancellationToken);

    internal async ValueTask<CatgaResult<Unit>> DecideAsync(
        Guid messageId, FailureDecision decision, Tenant? tenant, CancellationToken cancellationToken)
    {
        int decided = await DecideAsync(
            max: 1,
            message => (message.FailureId == messageId || message.Id == messageId)
                && tenant?.IsIn(message.Headers) != false ? decision : FailureDecision.Keep,
            cancellationToken).ConfigureAwait(false);
        return decided == 1 ? Unit.Value : CatgaError.NotFound($"failed message {messageId}");
    }

    private ValueTask<int> DecideAsync(
        int max, Func<FailedDelivery, FailureDecision> decide, CancellationToken cancellationToken) =>
        RunExclusiveAsync(
            token =>
            {
                _cachedFailures = [];
                _cacheKey = default;
                int decided = 0;
                return queue.OfferAsync(
                    message =>
                    {
                        if (decided == max)
                            return FailureDecision.Stop;
                        FailureDecision decision = decide(message);
                        if (decision != FailureDecision.Keep)
                            decided++;
                        return decision;
                    },
                    token);
            },
            cancellationToken);

    private async ValueTask<T> RunExclusiveAsync<T>(
        Func<CancellationToken, Task<T>> use, CancellationToken cancellationToken)
    {
        // Without a connection, each caller waits outside the lock, and gets the reason when it cancels.
        _ = await connection.GetSessionAsync(cancellationToken).ConfigureAwait(false);
        await _mutex.WaitAsync(cancellationToken).ConfigureAwait(false);

        // A caller can cancel while the broker blocks a message. The lock is held until that message has moved.
        return await RunAndReleaseAsync().WaitAsync(cancellationToken).ConfigureAwait(false);

        async Task<T> RunAndReleaseAsync()
        {
            try
            {
                return await use(cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                _ = _mutex.Release();
            }
        }
    }
}
