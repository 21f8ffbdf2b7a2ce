using Catga.Delivery;
using Catga.Dispatch;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Inbox;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Startup;

/// <summary>Reports application code that conflicts with the transactions that Catga begins.</summary>
internal sealed class TransactionUsageCheck(
    RouteCatalog catalog, EventTargetResolver events, HandlerDatabaseAccessInspector inspector,
    ApplicationDatabase database, LostChangesPolicy policy, IServiceProvider root) : IStartupCheck
{
    private const string Silence = "[Transactional] on a handler turns off this warning.";
    private const string SignInService = "Microsoft.AspNetCore.Identity.SignInManager`1";

    private readonly WarningFilter _warnings = new(root);

    public async ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        Part[] parts = [.. FindTransactional().Distinct().Select(type => new Part(type, inspector.Graph.Reach(type)))];
        AsyncServiceScope scope = database.Open(out DbContext own);
        await using (scope.ConfigureAwait(false))
        {
            CheckInterceptors(report, own);
            CheckPositions(report, own);
            CheckKeyOwners(report, own);
            if (scope.ServiceProvider.GetType().Assembly.GetName().Name != "Microsoft.Extensions.DependencyInjection")
                CheckOtherContainer(report, parts, scope.ServiceProvider, own);
            if (own.Database.IsRelational())
                CheckOtherContexts(report, parts, scope.ServiceProvider, own);
        }

        // The attribute shows that the author of a handler has thought of the transaction.
        Part[] unmarked = [.. parts.Where(part => AttributeReader.Find<TransactionalAttribute>(part.Type) is null)];
        CheckHandlers(report, unmarked);
        CheckCookies(report);
        LogInnerBehaviors(unmarked);
    }

    private void CheckKeyOwners(StartupReport report, DbContext own)
    {
        string[] commands = own.Dialect().HasOneWriter
            ? [.. catalog.Routes.OfType<HandlerRoute>()
                .Where(route => catalog.HasBehavior(route, typeof(Cluster.ForwardToOwnerBehavior<,>))
                    && catalog.HasBehavior(route, typeof(TransactionalBehavior<,>)))
                .Select(route => TypeNames.Of(route.MessageType))]
            : [];
        if (commands.Length > 0)
        {
            report.Add(
                WarningCode.OwnerBlocksSqlite,
                "These [ForwardToOwner] commands hold SQLite's only write lock while they run: "
                + $"{StartupReport.List(commands)}. If one waits several seconds, for example for a device, this node "
                + "cannot renew its lease and loses all its keys. Make such a handler [NotTransactional], and let it "
                + "send another command for its writes.");
        }
    }

    private static void CheckPositions(StartupReport report, DbContext own)
    {
        if (own.Model.FindEntityType(typeof(OutboxRow))?.FindProperty(nameof(OutboxRow.Position)) is { } position
            && position.GetAnnotations().Concat(own.Model.GetAnnotations())
                .FirstOrDefault(each => each.Name.EndsWith(":ValueGenerationStrategy", StringComparison.Ordinal))
                ?.Value?.ToString() == "SequenceHiLo")
        {
            report.Add(
                WarningCode.HiLoOutbox,
                "UseHiLo() applies to the outbox, so messages from different processes can be published out of order. "
                + "Call it on the keys of your own entities instead of on the model, and add a migration.");
        }
    }

    private void Warn(StartupReport report, IEnumerable<Part> parts, WarningCode code, string problem, string remedy)
    {
        if (!_warnings.Allows(code))
            return;

        if (StartupReport.List(parts.Select(part => TypeNames.Of(part.Type))) is { Length: > 0 } names)
            report.Add(code, $"{problem}: {names}. {remedy}");
    }

    private IEnumerable<Type> FindTransactional() => catalog.Routes.SelectMany(route => route switch
    {
        HandlerRoute request when catalog.HasBehavior(request, typeof(TransactionalBehavior<,>)) =>
            HandlerDatabaseAccessInspector.InnerBehaviors(catalog.BehaviorsOf(request))
                .Append(catalog.HandlersOf(request).First().Type),
        NotificationRoute =>
            events.Of(route.MessageType).Where(one => one.IsTransactional).Select(one => one.HandlerType),
        _ => [],
    });

    private void CheckHandlers(StartupReport report, Part[] parts) => Warn(
        report,
        parts.Where(part => part.Reached.Any(HandlerDatabaseAccessInspector.OpensSeparateConnections)),
        WarningCode.SeparateConnection,
        "These handlers can open connections beside their transaction, so a rollback does not undo what they write",
        $"Use {database.ContextType.Name} and its connection, or add [NotTransactional] to them. {Silence}");

    private void CheckCookies(StartupReport report) => Warn(
        report,
        from route in catalog.Routes.OfType<HandlerRoute>()
        where route.MessageType.IsAssignableTo(typeof(IIdentified))
            && catalog.HasBehavior(route, typeof(InboxBehavior<,>))
        let handler = catalog.HandlersOf(route).First().Type
        where AttributeReader.Find<HandledOnceAttribute>(handler) is null
        where NeedsOf(handler).Any(need =>
            need.IsGenericType && need.GetGenericTypeDefinition().FullName == SignInService)
        select new Part(handler, []),
        WarningCode.SignInNotRepeated,
        "These handlers can sign a user in, but a duplicate command gets the stored response without the cookie",
        "Add [NotHandledOnce] to them. [HandledOnce] on a handler turns off this warning.");

    private static Type[] NeedsOf(Type type) =>
        [.. type.GetConstructors().SelectMany(each => each.GetParameters()).Select(need => need.ParameterType)];

    private void LogInnerBehaviors(Part[] parts)
    {
        string[] behaviors =
        [
            .. from part in parts
               where Array.Exists(part.Type.GetInterfaces(), each =>
                   each.IsGenericType && each.GetGenericTypeDefinition() == typeof(IPipelineBehavior<,>))
               select TypeNames.Of(part.Type),
        ];
        if (behaviors.Length > 0)
            policy.LogInnerBehaviors(StartupReport.List(behaviors));
    }

    // Only contexts that are registered in the service collection are tracked by their scope.
    private void CheckOtherContainer(StartupReport report, Part[] parts, IServiceProvider scope, DbContext own)
    {
        if (!_warnings.Allows(WarningCode.ContextOfOtherContainer))
            return;

        Type[] contexts = [own.GetType(), .. parts.SelectMany(part => part.Reached).Where(IsContext)];
        string[] unseen =
        [
            .. from service in contexts.Concat(contexts.SelectMany(each => each.GetInterfaces())).Distinct()
               where !service.IsAssignableFrom(typeof(DbContext))
               where !catalog.Services.Any(
                   one => one.ServiceType == service && one.Lifetime is ServiceLifetime.Singleton)
               where TryResolve(scope, service) is { } other && !ReferenceEquals(other, own)
                   && !scope.GetRequiredService<ScopeContexts>().All.Contains(other)
               select TypeNames.Of(service),
        ];
        if (unseen.Length > 0)
        {
            report.Add(
                WarningCode.ContextOfOtherContainer,
                "Another container creates contexts that Catga neither saves nor rolls back, so changes that handlers "
                + $"make in them are lost: {StartupReport.List(unseen)}. Register each context only with AddDbContext, "
                + "and resolve its interfaces to that instance, such as AddScoped<IShop>(services => "
                + "services.GetRequiredService<Shop>()).");
        }

        static bool IsContext(Type service) => service.IsSubclassOf(typeof(DbContext));
    }

    private static DbContext? TryResolve(IServiceProvider scope, Type service)
    {
        try
        {
            return scope.GetService(service) as DbContext;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // The context needs a request, for example for its tenant.
            return null;
        }
    }

    private void CheckInterceptors(StartupReport report, DbContext own)
    {
        if (own.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.Interceptors
            ?.OfType<TransactionOwnershipInterceptor>().Any() == true)
        {
            return;
        }

        string name = own.GetType().Name;
        string remedy =
            $"Register it with AddDbContext<{name}>(options => …), and pass these options to its base class.";
        string cause = $"The options of {name} are built by hand";
        if (policy.Options.DomainEvents.Count > 0)
            report.Add(WarningCode.DomainEventsLost, $"{cause}, so its domain events are lost. {remedy}");
        else
            report.Add(WarningCode.UnguardedContext, $"{cause}, so Catga cannot guard its transactions. {remedy}");
    }

    private void CheckOtherContexts(StartupReport report, Part[] parts, IServiceProvider scope, DbContext own)
    {
        if (!_warnings.Allows(WarningCode.ContextOutsideTransaction))
            return;

        foreach (ServiceDescriptor service in catalog.Services
            .Where(each => each is { IsKeyedService: false, ImplementationFactory.Target: ContextCreationObserver }))
        {
            Part[] users = [.. parts.Where(part => part.Reached.Contains(service.ServiceType))];
            try
            {
                if (users.Length == 0 || scope.GetService(service.ServiceType) is not DbContext other
                    || ReferenceEquals(other, own) || policy.CanShare(other, own))
                {
                    continue;
                }

                Warn(
                    report,
                    users,
                    WarningCode.ContextOutsideTransaction,
                    $"{other.GetType().Name} is not part of the transactions of these handlers",
                    BorrowedConnection.CanBorrow(other, own)
                        ? "It sets up its connections differently, so the handlers must save it. If that setup does "
                            + "not limit its privileges, set Catga:Database:SharesDespiteInterceptors to true."
                        : $"It has a different connection string. {OutsideContextGuard.SharingRemedy}");
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                // The context needs a request, for example for its tenant. Its first save outside is logged.
            }
        }
    }

    /// <summary>A handler or a behavior, with the services that it can reach.</summary>
    private sealed record Part(Type Type, HashSet<Type> Reached);
}
