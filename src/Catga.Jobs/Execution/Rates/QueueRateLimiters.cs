using System.Collections.Concurrent;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Execution;

/// <summary>The rate limits of the queues, as this process sees them.</summary>
internal sealed class QueueRateLimiters(IOptions<JobOptions> options, TimeProvider clock)
{
    private readonly ConcurrentDictionary<string, QueueRateLimiter> _limiters = new(StringComparer.Ordinal);

    /// <summary>Returns null if the queue has no rate limit.</summary>
    internal QueueRateLimiter? Find(string? queue) =>
        queue is not null && options.Value.QueueRatesPerHour.TryGetValue(queue, out int perHour)
            ? _limiters.GetOrAdd(queue, new QueueRateLimiter(TimeSpan.FromHours(1) / perHour, clock))
            : null;

    /// <summary>Delays a start if claimed runs have piled up, for example while they waited for a connection.</summary>
    internal Task SpaceStartAsync(string? queue, CancellationToken cancellationToken) =>
        Find(queue)?.ReserveStart() is { Ticks: > 0 } delay
            ? Task.Delay(delay, clock, cancellationToken)
            : Task.CompletedTask;
}
