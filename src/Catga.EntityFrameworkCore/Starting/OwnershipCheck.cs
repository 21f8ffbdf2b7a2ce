using Catga.Delivering;
using Catga.Dispatch;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Starting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Starting;

/// <summary>Names the code of the application that does not fit into the transactions that Catga begins.</summary>
internal sealed class OwnershipCheck(
    RouteCatalog catalog, EventTargets events, HandlerReach reach, ApplicationDatabase database, ContextRules rules)
    : IStartCheck
{
    private readonly Dictionary<Type, HashSet<string>> _calls = [];

    public async ValueTask CheckAsync(StartReport report, CancellationToken cancellationToken)
    {
        Part[] parts = [.. FindTransactional().Distinct().Select(type => new Part(type, reach.Graph.Reach(type)))];
        AsyncServiceScope scope = database.Open(out DbContext own);
        await using (scope.ConfigureAwait(false))
        {
            CheckInterceptors(report, own);
            if (rules.Options.SharesTransaction && own.Database.IsRelational())
                CheckOtherContexts(report, parts, scope.ServiceProvider, own);
        }

        // The attribute shows that the author of a handler has thought of the transaction.
        if (report.IsStrict)
            CheckHandlers(report, [.. parts.Where(part => Attributes.Find<TransactionalAttribute>(part.Type) is null)]);
    }

    private static void Warn(StartReport report, IEnumerable<Part> parts, string problem, string remedy)
    {
        if (StartReport.List(parts.Select(part => NameOf(part.Type))) is { Length: > 0 } names)
            report.Warn($"{problem}: {names}. {remedy}");
    }

    // Many applications nest a class with the name Handler in each feature.
    private static string NameOf(Type type) =>
        type.DeclaringType is { } outer ? $"{NameOf(outer)}.{Failures.ShortName(type)}" : Failures.ShortName(type);

    private IEnumerable<Type> FindTransactional() => catalog.Routes.SelectMany(route => route switch
    {
        HandlerRoute request when catalog.Has(request, typeof(TransactionalBehavior<,>)) =>
            HandlerReach.InnerBehaviors(catalog.BehaviorsOf(request)).Append(catalog.HandlersOf(request).First().Type),
        NotificationRoute =>
            events.Of(route.MessageType).Where(one => one.IsTransactional).Select(one => one.HandlerType),
        _ => [],
    });

    private void CheckHandlers(StartReport report, Part[] parts)
    {
        const string Silence = "[Transactional] on a handler turns this warning off.";
        Warn(
            report,
            parts.Where(part => part.Reached.Any(HandlerReach.IsOtherWay)),
            "These handlers can open connections beside their transaction, so a rollback does not undo what they write",
            $"Let them use {database.ContextType.Name} and its connection, or give them [NotTransactional]. {Silence}");
        Warn(
            report,
            parts.Where(part => CallsOf(part).Any(name => name is "AccessFailedAsync"
                || (name.EndsWith("SignInAsync", StringComparison.Ordinal)
                    && name is not ("SignInAsync" or "RefreshSignInAsync")))),
            "These handlers can count failed logins, but their refusal rolls the count back, so nobody is locked out",
            $"Give those that check passwords [NotTransactional]. {Silence}");
        Warn(
            report,
            parts.Where(part => CallsOf(part)
                .Any(name => name is "BeginTransaction" or "BeginTransactionAsync" or "TransactionScope")),
            "These handlers or behaviors can begin a transaction, which fails inside of the one that Catga has begun",
            $"Remove that call and its commit, or give the handlers [NotTransactional]. {Silence}");
    }

    private IEnumerable<string> CallsOf(Part part) => part.Reached.SelectMany(reach.Graph.ClassesOf).Append(part.Type)
        .Where(type => type.Namespace?.StartsWith("Microsoft.", StringComparison.Ordinal) != true
            && type.Assembly != typeof(OwnershipCheck).Assembly && type.Assembly != typeof(IMediator).Assembly)
        .Select(type => type.IsGenericType ? type.GetGenericTypeDefinition() : type)
        .SelectMany(type => _calls.GetValueOrDefault(type) ?? (_calls[type] = [.. CalledMethods.Of(type)]));

    private void CheckInterceptors(StartReport report, DbContext own)
    {
        if (own.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.Interceptors
            ?.OfType<TransactionGuard>().Any() == true)
        {
            return;
        }

        string name = own.GetType().Name;
        string remedy =
            $"Register it with AddDbContext<{name}>(options => …), and pass these options to its base class.";
        if (rules.Options.DomainEvents.Count > 0)
            report.Object($"The options of {name} are built by hand, so its domain events are lost. {remedy}");
        else
            report.Warn($"The options of {name} are built by hand, so Catga cannot guard its transactions. {remedy}");
    }

    private void CheckOtherContexts(StartReport report, Part[] parts, IServiceProvider scope, DbContext own)
    {
        foreach (ServiceDescriptor service in catalog.Services
            .Where(each => each is { IsKeyedService: false, ImplementationFactory.Target: ContextObserver }))
        {
            Part[] users = [.. parts.Where(part => part.Reached.Contains(service.ServiceType))];
            try
            {
                if (users.Length == 0 || scope.GetService(service.ServiceType) is not DbContext other
                    || ReferenceEquals(other, own) || rules.CanShare(other, own))
                {
                    continue;
                }

                Warn(
                    report,
                    users,
                    $"{other.GetType().Name} is not part of the transactions of these handlers",
                    BorrowedConnection.IsPossible(other, own)
                        ? "It sets its connections up in another way, so they must save it themselves. If that does "
                            + "not limit its rights, set Catga:Database:SharesDespiteInterceptors to true."
                        : "It has another connection string. Those that change it need [NotTransactional].");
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
