using Catga.EntityFrameworkCore.Contexts;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Takes the events from the entities of a context.</summary>
internal abstract class DomainEventSource
{
    /// <summary>Returns the events that the entities have collected, and removes them from the entities.</summary>
    internal abstract IEnumerable<INotification> Take(DbContext context);

    /// <summary>Whether an entity has events that the next save would publish.</summary>
    internal abstract bool HasEvents(DbContext context);
}

/// <summary>Takes the events from the entities of one type.</summary>
/// <typeparam name="TEntity">A type, a base type or an interface.</typeparam>
/// <param name="events">Returns the events of an entity.</param>
/// <param name="clear">Removes the events from an entity.</param>
internal sealed class DomainEventSource<TEntity>(
    Func<TEntity, IEnumerable<INotification>?> events, Action<TEntity> clear) : DomainEventSource
    where TEntity : class
{
    internal override bool HasEvents(DbContext context) =>
        new TrackedEntries(context).Entities.OfType<TEntity>().Any(entity => events(entity)?.Any() == true);

    internal override IEnumerable<INotification> Take(DbContext context)
    {
        List<INotification> taken = [];
        foreach (EntityEntry<TEntity> entry in context.ChangeTracker.Entries<TEntity>())
        {
            int before = taken.Count;
            taken.AddRange(events(entry.Entity) ?? []);
            if (taken.Count > before)
                clear(entry.Entity);
        }

        return taken;
    }
}
