using System.Runtime.CompilerServices;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.EntityFrameworkCore.Tables;
using Catga.Inbox;
using Catga.Outbox;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Detects a command that succeeds without a transaction and leaves its changes unsaved.</summary>
/// <remarks>
/// If a message or a stored reply would announce these changes, the command fails or logs a warning. Otherwise, its
/// sender can still save them, and <see cref="UnsavedChangesReporter"/> reports them if it does not.
/// </remarks>
internal sealed class UnsavedChangesBehavior<TRequest, TResponse>(
    ScopeContexts scope, CommandScope commands, UnsavedChangesPolicy policy, IServiceProvider services)
    : IPipelineBehavior<TRequest, TResponse>
{
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        // The sender's transaction saves the changes.
        if (commands.Context.Transaction is not null)
            return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);

        UnsavedChangesAction action = policy.GetAction(typeof(TRequest));
        bool isOwner = action != UnsavedChangesAction.Report && UnsavedChangesReporter.Find(scope.All) is null;
        CatgaResult<TResponse> result = await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
        if (scope.All.Count == 0)
            return result;

        UnsavedChangesReporter reporter = services.GetRequiredService<UnsavedChangesReporter>();
        (reporter.Command, reporter.LastEventType) = (null, null);
        if (result.FindError(typeof(TRequest)) is not null)
            return result;

        if (isOwner && ShouldReport(action, request)
            && UnsavedChangesReporter.Find(scope.All) is { Database.CurrentTransaction: null } context
            && !services.GetRequiredService<LostChangesPolicy>().ToleratesUnsaved(typeof(TRequest), context))
        {
            // Another context may be unable to join a transaction.
            string remedy = !services.GetRequiredService<ApplicationDatabase>().ContextType.IsInstanceOfType(context)
                ? "Call"
                : action == UnsavedChangesAction.Refuse ? "Remove [NotTransactional] from the handler, or call"
                : "Add [Transactional] to the handler, or call";
            throw new InvalidOperationException(
                $"The {typeof(TRequest).Name} handler succeeded, but did not save its changes in "
                + $"{context.GetType().Name}. {remedy} SaveChangesAsync in it. If the caller saves them, set "
                + "Catga:Database:RefusesUnsavedChanges to false.");
        }

        reporter.Command = typeof(TRequest);
        return result;
    }

    private bool ShouldReport(UnsavedChangesAction action, TRequest request) =>
        action == UnsavedChangesAction.Refuse
        || (action == UnsavedChangesAction.RefuseWithReply && request is IIdentified { MayBeRepeated: true })
        || commands.Context.OutboxSession is OutboxSession { HasMessages: true };
}

/// <summary>What happens if a command leaves changes unsaved.</summary>
internal enum UnsavedChangesAction
{
    /// <summary>The end of the scope reports them.</summary>
    Report,

    /// <summary>The command fails if it has enqueued messages.</summary>
    RefuseWithMessages,

    /// <summary>The command also fails if its reply would be recorded.</summary>
    RefuseWithReply,

    /// <summary>The command fails.</summary>
    Refuse,
}

/// <summary>Chooses the rule for each command, by its chain.</summary>
internal sealed class UnsavedChangesPolicy(
    RouteCatalog catalog, IOptions<EntityFrameworkOptions> options, DatabaseDefaults defaults, IServiceProvider root)
{
    private const int Order = BehaviorOrder.Outbox + 1;

    private readonly Dictionary<Type, UnsavedChangesAction> _actions =
        catalog.Routes.OfType<HandlerRoute>().ToDictionary(
            route => route.MessageType,
            route => options.Value.RefusesUnsavedChanges && route.IsCommand
                ? Choose(catalog.BehaviorsOf(route), isStrict: defaults.WatchesEachHandler)
                : UnsavedChangesAction.Report);

    internal bool WarnsOfEarlyEnqueue { get; } = new WarningFilter(root).Allows(WarningCode.EnqueuedBeforeSave);

    /// <summary>Adds the behavior to the commands that can have a context, and that may have no transaction.</summary>
    internal static void AddTo(IServiceCollection services)
    {
        services.AddSingleton<UnsavedChangesPolicy>();
        services.AddScoped<UnsavedChangesReporter>();
        services.AddScoped<IPublicationObserver, UnsavedChangesPublishMonitor>();
        services.AddScoped<Messaging.IUnsavedChanges>(
            static provider => provider.GetRequiredService<UnsavedChangesReporter>());
        if (!RuntimeFeature.IsDynamicCodeSupported)
            return;

        // With the one-call setup, a request has no transaction if it is classified as a query.
        bool watchesQueries = services.Any(service => service.ServiceType == typeof(OneCallServiceRegistration));
        RouteCatalog.Of(services).Add(new OpenBehavior(typeof(UnsavedChangesBehavior<,>), ServiceLifetime.Scoped, Order)
        {
            Applies = route => (route.IsCommand || watchesQueries)
                && route is { IsInternal: false, Handler.Lifetime: not ServiceLifetime.Singleton }
                && !Array.Exists(route.Behaviors, static part => part.Is(typeof(TransactionalBehavior<,>))),
        });
    }

    internal UnsavedChangesAction GetAction(Type request) => _actions[request];

    // An outer behavior of the application may be the one that saves the changes.
    private static UnsavedChangesAction Choose(BehaviorPart[] chain, bool isStrict) =>
        isStrict ? UnsavedChangesAction.Refuse
        : Array.Exists(chain, static part => part.Order < Order && !HandlerDatabaseAccessInspector.IsBuiltIn(part.Type))
            ? UnsavedChangesAction.Report
        : Array.Exists(chain, static part => part.Is(typeof(InboxBehavior<,>))) ? UnsavedChangesAction.RefuseWithReply
        : Array.Exists(chain, static part => part.Is(typeof(OutboxBehavior<,>)))
            ? UnsavedChangesAction.RefuseWithMessages
        : UnsavedChangesAction.Report;
}
