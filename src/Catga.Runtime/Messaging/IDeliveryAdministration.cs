namespace Catga.Messaging;

/// <summary>The operator functions that built-in buses offer beyond <see cref="IFailedDeliveries"/>.</summary>
internal interface IDeliveryAdministration
{
    /// <summary>Counts the messages of the service that wait for their first attempt, or for another one.</summary>
    ValueTask<(int Waiting, int Retried)> CountWaitingAsync(CancellationToken cancellationToken);

    /// <summary>Lists the last messages that have failed in this process, and wait for another attempt.</summary>
    IReadOnlyList<RetriedDelivery> ListRetried();

    /// <summary>Retries or discards several failed messages. Returns how many it found.</summary>
    ValueTask<int> DecideAsync(IReadOnlySet<Guid> failureIds, bool discards, CancellationToken cancellationToken);
}

/// <summary>The failed messages of the caller's tenant.</summary>
internal interface IRestrictedFailedDeliveries : IFailedDeliveries
{
    /// <summary>The failed messages of all tenants.</summary>
    IFailedDeliveries Unrestricted { get; }

    static IFailedDeliveries? Unwrap(IFailedDeliveries? deliveries) =>
        (deliveries as IRestrictedFailedDeliveries)?.Unrestricted ?? deliveries;
}

/// <summary>A received message with its last failure, and the time of its next attempt.</summary>
internal sealed record RetriedDelivery(FailedDelivery Message, DateTimeOffset NextAttempt);
