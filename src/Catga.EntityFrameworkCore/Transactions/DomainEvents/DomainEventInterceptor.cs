using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Publishes the events of the entities before a context saves them.</summary>
/// <param name="current">Provides the transaction of the running handler.</param>
/// <param name="options">Contains the sources of the events.</param>
internal sealed class DomainEventInterceptor(CurrentTransaction current, IOptions<EntityFrameworkOptions> options)
    : SaveChangesInterceptor
{
    /// <summary>How long a chain of events that cause each other can be before its transaction fails.</summary>
    private const int MaxDepth = 100;

    private List<DomainEventSource> Sources => options.Value.DomainEvents;

    public override async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        if (Sources.Count > 0 && eventData.Context is { } context)
            await PublishAsync(context, cancellationToken).ConfigureAwait(false);
        return result;
    }

    public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        if (Sources.Count > 0 && eventData.Context is { } context && TakeEvents(context) is [{ } first, ..])
        {
            throw new InvalidOperationException(
                $"SaveChanges cannot publish the event {first.GetType().Name}. Call SaveChangesAsync instead.");
        }

        return result;
    }

    private async Task PublishAsync(DbContext context, CancellationToken cancellationToken)
    {
        // The handlers can catch the error of a save, and continue, so each save needs a savepoint.
        using AutoSavepointSettingScope savepoints = new(context, isEnabled: true);
        for (int round = 1; TakeEvents(context) is { Count: > 0 } events; round++)
        {
            if (current.Transaction is not { } transaction || !transaction.Contains(context))
            {
                throw new InvalidOperationException(
                    $"The event {events[0].GetType().Name} cannot be published, because no Catga transaction is "
                    + "active. In code outside a handler, such as seeding, clear the events before you save, or send a "
                    + "command that saves the entity. In a handler, use [Transactional].");
            }

            // The event handlers can save too. Their events are then published inside this call, and count.
            // Once the limit is reached, no other handler may begin the same cycle again.
            int depth = transaction.EventDepth + round;
            if (depth > MaxDepth)
            {
                throw transaction.Doom(new InvalidOperationException(
                    $"Event handlers raised further events {MaxDepth} times in a row. The last event is "
                    + $"{events[0].GetType().Name}. Check for two handlers that cause each other's events."));
            }

            await transaction.PublishAsync(events, depth, cancellationToken).ConfigureAwait(false);
            transaction.Guards.Get<KeyCopyGuard>().WatchSave(context);
        }
    }

    private List<INotification> TakeEvents(DbContext context) =>
        [.. Sources.SelectMany(source => source.Take(context))];
}
