using Catga;
using Catga.Jobs;
using Catga.Outbox;

namespace OrderSystem.Outbox;

/// <summary>Returns the state of the outbox.</summary>
internal sealed record GetOutbox : IQuery<OutboxStanding>;

/// <summary>The state of the outbox.</summary>
/// <param name="Pending">The number of messages that wait, in the outbox or in a queue.</param>
/// <param name="Published">The number of all published messages; null with a database, which has no count.</param>
/// <param name="Dead">The number of messages that could not be delivered.</param>
/// <param name="OldestAgeSeconds">The age of the oldest waiting message; null when no message waits.</param>
internal sealed record OutboxStanding(int Pending, long? Published, int Dead, double? OldestAgeSeconds);

internal sealed class GetOutboxHandler(IOutboxOperations outbox, IJobScheduler jobs)
    : IRequestHandler<GetOutbox, OutboxStanding>
{
    public async ValueTask<CatgaResult<OutboxStanding>> HandleAsync(
        GetOutbox request, CancellationToken cancellationToken)
    {
        OutboxStatus now = await outbox.GetStatusAsync(cancellationToken);

        // A message moves to a queue if a node crashed while handling it. A leader of an early release has no queues.
        CatgaResult<IReadOnlyList<QueueStatus>> queues = await jobs.ReadQueuesAsync(cancellationToken);
        long queued = queues.IsSuccess ? queues.Value.Sum(queue => queue.Waiting + queue.Retried + queue.Running) : 0;
        return new OutboxStanding(now.Pending + (int)queued, now.Published, now.Dead, now.OldestAge?.TotalSeconds);
    }
}
