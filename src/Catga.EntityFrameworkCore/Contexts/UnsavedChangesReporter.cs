using Catga.Cluster;
using Catga.Dispatch;
using Catga.Messaging;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Reports changes that are still not saved when their scope ends.</summary>
/// <remarks>
/// The sender of a command can save its changes later, so only the end of the scope shows that they are lost. This
/// service is created after the contexts that it monitors, so the scope disposes it before them.
/// </remarks>
internal sealed class UnsavedChangesReporter(
    ScopeContexts scope,
    UnsavedChangesPolicy policy,
    IOptions<EntityFrameworkOptions> options,
    ILogger<UnsavedChangesReporter> logger,
    DatabaseDefaults defaults) : IUnsavedChanges, IDisposable
{
    private readonly IReadOnlyList<DbContext> _contexts = scope.All;

    /// <summary>The last request of the scope, if it has succeeded without a transaction.</summary>
    internal Type? Command { get; set; }

    /// <summary>The last event that was published directly, outside a transaction.</summary>
    internal Type? LastEventType { get; set; }

    public bool Exist => policy.WarnsOfEarlyEnqueue && scope.All.Where(ScopeContexts.IsAlive).Any(context =>
        context.Database.CurrentTransaction is not null
        || (!ContextInspection.MayBeBusy(context) && ContextInspection.HasChanges(context)));

    public bool HasUncommittedWork => Find(scope.All) is not null
        || scope.All.Any(context => ScopeContexts.IsAlive(context) && context.Database.CurrentTransaction is not null);

    // An existing application can change an entity on purpose without saving it, for example to calculate a price.
    private LogLevel Level => defaults.RefusesLostChanges ? LogLevel.Error : LogLevel.Warning;

    /// <summary>Returns the first context that has changes; null if there is none.</summary>
    internal static DbContext? Find(IEnumerable<DbContext> contexts) => contexts.FirstOrDefault(HasChanges);

    public Action PrepareDiscard()
    {
        HashSet<object> earlier = new(ListUnsaved().Select(entry => entry.Entity), ReferenceEqualityComparer.Instance);
        return () =>
        {
            foreach (EntityEntry entry in ListUnsaved().Where(entry => !earlier.Contains(entry.Entity)))
            {
                // Leaving the state Modified gives the properties their original values.
                if (TrackedEntries.IsUnsaved(entry))
                    entry.State = entry.State == EntityState.Added ? EntityState.Detached : EntityState.Unchanged;
            }
        };
    }

    public void CheckEvent(Type eventType)
    {
        if (Find(scope.All) is not { } context)
            return;

        (Command, LastEventType) = (null, null);
        if (defaults.WatchesEachHandler && options.Value.RefusesUnsavedChanges)
        {
            throw new InvalidOperationException(
                $"The event handlers for {eventType.Name} did not save their changes in {context.GetType().Name}. Call "
                + "SaveChangesAsync, or send a command.");
        }

        ContextLog.EventLeftChanges(logger, Level, eventType.Name, context.GetType().Name);
    }

    public void Dispose()
    {
        if (Command is { } command && _contexts.FirstOrDefault(ContextInspection.HasChanges) is { } context)
            ContextLog.CommandLeftChanges(logger, Level, command.Name, context.GetType().Name);
        else if (LastEventType is { } published && _contexts.FirstOrDefault(ContextInspection.HasChanges) is { } left)
            ContextLog.EventLeftChanges(logger, LogLevel.Warning, published.Name, left.GetType().Name);

        (Command, LastEventType) = (null, null);
    }

    private EntityEntry[] ListUnsaved() =>
        [.. scope.All.Where(HasChanges).SelectMany(context => new TrackedEntries(context).Unsaved)];

    internal static bool HasChanges(DbContext context)
    {
        try
        {
            return ScopeContexts.HasChanges(context);
        }
        catch (InvalidOperationException)
        {
            // The application has left the context in a state that cannot be saved.
            return false;
        }
    }
}

/// <summary>Lets <see cref="UnsavedChangesReporter"/> monitor an event-publishing scope that has a context.</summary>
internal sealed class UnsavedChangesPublishMonitor(
    ScopeContexts scope, CommandScope commands, IServiceProvider services) : IPublicationObserver
{
    public Action<object>? OnPublished => scope.OnPublished;

    public void Watch(Type eventType)
    {
        if (scope.All.Count > 0 && commands.Context is { Transaction: null, IsDelivery: false })
            services.GetRequiredService<UnsavedChangesReporter>().LastEventType = eventType;
    }
}
