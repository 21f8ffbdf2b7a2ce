using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>What the contexts have tracked before a command began. That belongs to the caller of the command.</summary>
/// <param name="isKept">False if the application wants its contexts to forget all entities after a rollback.</param>
internal sealed class CallerState(bool isKept)
{
    private readonly List<(DbContext Context, EntitySnapshot[] Entities)> _contexts = [];

    internal bool IsEmpty => _contexts.TrueForAll(each => each.Entities.Length == 0);

    /// <summary>Remembers the entities of a context, unless an earlier attempt has done that.</summary>
    internal void Keep(DbContext context)
    {
        if (!_contexts.Exists(each => ReferenceEquals(each.Context, context)))
            _contexts.Add((context, [.. context.ChangeTracker.Entries().Select(entry => new EntitySnapshot(entry))]));
    }

    /// <summary>Undoes in memory what the database has rolled back, so that no later save repeats it.</summary>
    internal void Restore()
    {
        foreach ((DbContext context, EntitySnapshot[] entities) in _contexts)
        {
            if (!ScopeContexts.IsAlive(context))
                continue;

            context.ChangeTracker.Clear();
            if (!isKept)
                continue;

            Array.ForEach(entities, static entity => entity.RestoreObject());
            foreach (EntitySnapshot entity in entities.OrderBy(static entity => entity.TrackingOrder))
                entity.Track(context);

            // Tracking has put deleted entities back into the collections from which the caller has removed them.
            Array.ForEach(entities, static entity => entity.RestoreCollections());
        }
    }
}
