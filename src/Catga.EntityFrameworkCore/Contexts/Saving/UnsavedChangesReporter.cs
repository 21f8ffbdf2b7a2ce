using Catga.Cluster;
using Catga.Dispatch;
using Catga.Messaging;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Reports changes that are still not saved when their scope ends.</summary>
/// <remarks>
/// The sender of a query or an event can save its changes later, so only the end of the scope shows that they are lost.
/// This service is created after the contexts that it monitors, so the scope disposes it before them.
/// </remarks>
internal sealed class UnsavedChangesReporter(
    ScopeContexts scope, RuntimeWarnings warnings, ILogger<UnsavedChangesReporter> logger)
        : IUnsavedChanges, IDisposable
{
    private readonly IReadOnlyList<DbContext> _contexts = scope.All;

    /// <summary>The last request of the scope, if it has succeeded without a transaction.</summary>
    internal Type? Command { get; set; }

    /// <summary>The last event that was published directly, outside a transaction.</summary>
    internal Type? LastEventType { get; set; }

    public bool Exist => warnings.IsEnabled(WarningCode.EnqueuedBeforeSave)
        && scope.All.Where(ScopeContexts.IsAlive).Any(context => context.Database.CurrentTransaction is not null
            || (!ContextInspection.MayBeBusy(context) && ContextInspection.HasChanges(context)));

    /// <summary>Returns the first context that has changes; null if there is none.</summary>
    internal static DbContext? Find(IEnumerable<DbContext> contexts) => contexts.FirstOrDefault(HasChanges);

    public void CheckEvent(Type eventType)
    {
        if (Find(scope.All) is not { } context)
            return;

        Command = null;
        LastEventType = null;
        throw new InvalidOperationException(
            $"A handler of {eventType.Name} did not save its changes in {context.GetType().Name}. Call "
            + "SaveChangesAsync in it, or give it a transaction.");
    }

    public void Dispose()
    {
        if (Command is { } command && _contexts.FirstOrDefault(ContextInspection.HasChanges) is { } context)
            ContextLog.CommandLeftChanges(logger, command.Name, context.GetType().Name);
        else if (LastEventType is { } published && _contexts.FirstOrDefault(ContextInspection.HasChanges) is { } left)
            ContextLog.EventLeftChanges(logger, published.Name, left.GetType().Name);

        Command = null;
        LastEventType = null;
    }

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
        if (commands.Context.Transaction is not null)
            scope.OnHandling?.Invoke(eventType);
        else if (scope.All.Count > 0 && !commands.Context.IsDelivery)
            services.GetRequiredService<UnsavedChangesReporter>().LastEventType = eventType;
    }
}
