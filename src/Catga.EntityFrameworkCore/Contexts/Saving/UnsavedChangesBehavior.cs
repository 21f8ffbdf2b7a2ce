using System.Runtime.CompilerServices;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.EntityFrameworkCore.Tables;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Detects a command that succeeds without a transaction and leaves its changes unsaved.</summary>
/// <remarks>A command fails. For a query, <see cref="UnsavedChangesReporter"/> logs the lost changes.</remarks>
internal sealed class UnsavedChangesBehavior<TRequest, TResponse>(
    ScopeContexts scope, CommandScope commands, RouteCatalog catalog, IServiceProvider services)
    : IPipelineBehavior<TRequest, TResponse>
{
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        // The sender's transaction saves the changes.
        if (commands.Context.Transaction is not null)
        {
            scope.OnHandling?.Invoke(typeof(TRequest));
            return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
        }

        // Changes that were unsaved before the command belong to its sender.
        bool isOwner = catalog.Find(typeof(TRequest)) is HandlerRoute { IsCommand: true }
            && UnsavedChangesReporter.Find(scope.All) is null;
        CatgaResult<TResponse> result = await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
        if (scope.All.Count == 0)
            return result;

        UnsavedChangesReporter reporter = services.GetRequiredService<UnsavedChangesReporter>();
        reporter.Command = null;
        reporter.LastEventType = null;
        if (result.FindError(typeof(TRequest)) is not null)
            return result;

        if (isOwner && UnsavedChangesReporter.Find(scope.All) is { Database.CurrentTransaction: null } context)
        {
            // Another context may be unable to join a transaction.
            string remedy = !services.GetRequiredService<ApplicationDatabase>().ContextType.IsInstanceOfType(context)
                ? "Call"
                : services.GetService<OneCallServiceRegistration>() is null
                    ? "Add [Transactional] to the handler, or call"
                    : "Remove [NotTransactional] from the handler, or call";
            throw new InvalidOperationException(
                $"The {typeof(TRequest).Name} handler succeeded, but did not save its changes in "
                + $"{context.GetType().Name}. {remedy} SaveChangesAsync in it.");
        }

        reporter.Command = typeof(TRequest);
        return result;
    }
}

/// <summary>Registers the checks for unsaved changes.</summary>
internal static class UnsavedChangesBehavior
{
    /// <summary>Adds the behavior to the requests that can have a context, and that may have no transaction.</summary>
    internal static void AddTo(IServiceCollection services)
    {
        services.AddScoped<UnsavedChangesReporter>();
        services.AddScoped<IPublicationObserver, UnsavedChangesPublishMonitor>();
        services.AddScoped<Messaging.IUnsavedChanges>(
            static provider => provider.GetRequiredService<UnsavedChangesReporter>());
        if (!RuntimeFeature.IsDynamicCodeSupported)
            return;

        RouteCatalog.Of(services).Add(new OpenBehavior(
            typeof(UnsavedChangesBehavior<,>), ServiceLifetime.Scoped, BuiltInBehaviors.UnsavedChanges)
        {
            Applies = route => route is { IsInternal: false, Handler.Lifetime: not ServiceLifetime.Singleton }
                && !Array.Exists(route.Behaviors, static part => part.Is(typeof(TransactionalBehavior<,>))),
        });
    }
}
