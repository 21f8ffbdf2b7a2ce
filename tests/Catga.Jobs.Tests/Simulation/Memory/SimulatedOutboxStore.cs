using Catga.Background;
using Catga.Cluster;
using Catga.Jobs.Tests.Simulation.Worlds;
using Microsoft.Extensions.Hosting;

namespace Catga.Jobs.Tests.Simulation.Memory;

/// <summary>One process's connection to the shared outbox.</summary>
internal sealed class SimulatedOutboxStore(SimulatedProcess replica, SimulatedDatabase database, CommandScope commands)
    : IOutboxStore, IRelayedOutbox, IFairOutbox
{
    private readonly InMemoryOutboxStore _outbox = database.Outbox;
    private RelayQueue? _queue;

    public ChangeSignal Changed => ((IRelayedOutbox)_outbox).Changed;

    public void Connect(RelayQueue? queue) => _queue = queue;

    // The retry jitter is derived from the ID, so a random ID would make the history nondeterministic.
    public ValueTask<CatgaResult<Unit>> AppendAsync(IReadOnlyList<EnqueuedMessage> messages, CancellationToken cancellationToken = default)
    {
        var transaction = (MemoryTransaction)commands.Context.Transaction!;
        transaction.Messages.AddRange(
            messages.Select(message => message with { Envelope = message.Envelope with { Id = replica.World.NewId() } }));

        // As with PostgreSQL, the relay gets a message directly if the commit finds no other one with its key.
        if (database.Notifies && transaction.Messages is [{ Envelope.Key: not null } only]
            && _queue is { PrefersCheck: true } queue && queue.TryExpect(only))
        {
            transaction.Confirmed = () =>
                database.DirectEvents += transaction.IsFirst && queue.TryAddExpected(only, replica.Clock.GetUtcNow()) ? 1 : 0;
        }

        return new(Unit.Value);
    }

    public ValueTask<CatgaResult<IReadOnlyList<OutboxMessage>>> ClaimAsync(
        FencingToken token, int max, CancellationToken cancellationToken = default) =>
        replica.CallAsync(() => _outbox.ClaimAsync(token, max, cancellationToken), cancellationToken);

    public ValueTask<CatgaResult<IReadOnlyList<OutboxMessage>>> ClaimOthersAsync(
        FencingToken token, SaturatedKeys saturated, int max, CancellationToken cancellationToken) =>
        replica.CallAsync(() => _outbox.ClaimOthersAsync(token, saturated, max, cancellationToken), cancellationToken);

    public ValueTask<CatgaResult<Unit>> CompleteAsync(
        FencingToken token, IReadOnlyList<Guid> messageIds, CancellationToken cancellationToken = default) =>
        replica.CallAsync(
            async () =>
            {
                CatgaResult<Unit> result = await _outbox.CompleteAsync(token, messageIds, cancellationToken);
                database.StoredMessages.RemoveAll(message => result.IsSuccess && messageIds.Contains(message.Id));
                return result;
            },
            cancellationToken);

    public ValueTask<CatgaResult<Unit>> FailAsync(
        FencingToken token, IReadOnlyList<OutboxFailure> failures, CancellationToken cancellationToken = default) =>
        replica.CallAsync(() => _outbox.FailAsync(token, failures, cancellationToken), cancellationToken);

    public ValueTask<CatgaResult<Unit>> WaitForPendingAsync(FencingToken token, CancellationToken cancellationToken = default) =>
        replica.CallAsync(() => _outbox.WaitForPendingAsync(token, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<OutboxMessage>> GetPendingAsync(int max, CancellationToken cancellationToken = default) =>
        _outbox.GetPendingAsync(max, cancellationToken);

    public ValueTask MarkProcessedAsync(Guid messageId, CancellationToken cancellationToken = default) =>
        _outbox.MarkProcessedAsync(messageId, cancellationToken);
}

/// <summary>Runs Catga's relay while this process holds the relay lease.</summary>
internal sealed class MemoryRelay(SimulatedProcess replica, SimulatedDatabase database, OutboxRelay relay) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new RestartingTaskRunner(TimeSpan.FromSeconds(1), static (_, _) => { }, replica.Clock, relay.Progress).RunAsync(
            token => database.RelayLease.TakeAsync(replica, token),
            (permit, token) => relay.RunAsync(permit.Token, token).AsTask(),
            stoppingToken);
}
