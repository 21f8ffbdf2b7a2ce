using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Catga.Cluster.Analyzers;

/// <summary>What attributes and registrations reveal about where handlers run, and in which transaction.</summary>
/// <remarks>Call <see cref="Record"/> for the whole compilation first. Only that method is thread-safe.</remarks>
internal sealed class HandlerRegistrationCollector(Compilation compilation, ClusterSymbols symbols)
{
    private const string Forward = "Catga.Cluster.ForwardToLeaderAttribute";
    private const string Transactional = "Catga.TransactionalAttribute";

    private readonly ConcurrentBag<ITypeSymbol> _contexts = [];
    private readonly ConcurrentBag<ITypeSymbol> _typesOnLeader = [];
    private readonly Dictionary<IAssemblySymbol, ILookup<ISymbol?, INamedTypeSymbol>> _handlers =
        new(SymbolEqualityComparer.Default);

    private volatile bool _hasDatabaseDefaults;
    private volatile bool _mayRunAllOnLeader;

    /// <summary>Records what a call or a <c>typeof</c> expression sets up.</summary>
    internal void Record(IOperation operation)
    {
        if (operation is ITypeOfOperation { TypeOperand: var type } && IsLeaderBehavior(type))
            _mayRunAllOnLeader = true;
        if (operation is not IInvocationOperation { TargetMethod: var method })
            return;

        switch (method.Name)
        {
            case "WithDatabase" when IsOfCatga(method) && method.TypeArguments.Length == 1:
                _hasDatabaseDefaults = true;
                _contexts.Add(method.TypeArguments[0]);
                break;
            case "AddCatgaEntityFramework" when method.TypeArguments.Length == 1:
                _contexts.Add(method.TypeArguments[0]);
                break;
            case "AddReplicatedStore" or "WithReplicatedStore":
            case "UseLeaderRedirect" or "UseLeaderProxy":
                _mayRunAllOnLeader = true;
                break;
            case "AddForwardToLeaderBehavior" or "AddLeaderOnlyBehavior":
            case "AddHostedServiceOnLeader" or "AddSingletonTask":
            case "AddPipelineBehavior" when method.TypeArguments.Any(IsLeaderBehavior):
                foreach (ITypeSymbol first in method.TypeArguments.Take(1))
                    _typesOnLeader.Add(first);
                break;
            default:
                break;
        }
    }

    /// <summary>Whether a handler certainly handles a request or an event in a transaction of a database.</summary>
    internal bool IsTransactional(INamedTypeSymbol handler, ITypeSymbol message)
    {
        bool isRequest = Implements(message, "Catga.IRequest<TResponse>");
        return !handler.IsAbstract && !HasAttribute(handler, "Catga.NotTransactionalAttribute")
            && !UsesReplicatedStore(handler)
            && (HasAttribute(handler, Transactional)
                || (isRequest && HasAttribute(handler.ContainingAssembly, Transactional))
                || (_hasDatabaseDefaults && !Implements(message, "Catga.IQuery<TResponse>")));
    }

    /// <summary>Whether commands join a transaction that the application begins on a context.</summary>
    internal bool IsContextOfCommands(ITypeSymbol context) =>
        _contexts.IsEmpty || _contexts.Contains(context, SymbolEqualityComparer.Default);

    /// <summary>Whether anything suggests that a class, or its handler for a message, runs on the leader.</summary>
    internal bool MayRunOnlyOnLeader(INamedTypeSymbol type, ITypeSymbol? message) =>
        _mayRunAllOnLeader || type.IsAbstract
        || type.BaseType?.ToDisplayString() == "Catga.Cluster.SingletonTaskRunner"
        || type.GetAttributes().Concat(type.ContainingAssembly.GetAttributes()).Any(AddsLeaderBehavior)
        || new[] { type, message }.OfType<ITypeSymbol>().Any(each => HasAttribute(each, "Catga.Jobs.ScheduleAttribute")
            || _typesOnLeader.Contains(each, SymbolEqualityComparer.Default));

    /// <summary>Whether the only handler of a request is forwarded to the leader and has a transaction.</summary>
    internal bool IsForwardedAndTransactional(ITypeSymbol request)
    {
        INamedTypeSymbol[] handlers =
        [
            .. new[] { compilation.Assembly, request.ContainingAssembly }.OfType<IAssemblySymbol>()
                .Distinct<IAssemblySymbol>(SymbolEqualityComparer.Default)
                .SelectMany(each => HandlersIn(each)[request]),
        ];
        return handlers.Length == 1 && handlers[0] is var handler
            && (HasAttribute(handler, Forward) || HasAttribute(handler.ContainingAssembly, Forward))
            && !HasAttribute(handler, "Catga.NotRegisteredAttribute") && !symbols.OwnerAttributesOf(handler).Any()
            && IsTransactional(handler, request);
    }

    private ILookup<ISymbol?, INamedTypeSymbol> HandlersIn(IAssemblySymbol assembly) =>
        _handlers.TryGetValue(assembly, out ILookup<ISymbol?, INamedTypeSymbol>? known)
            ? known
            : _handlers[assembly] = TypesIn(assembly.GlobalNamespace)
                .SelectMany(type => symbols.RequestsOf(type), (type, handled) => (handled.Request, Handler: type))
                .ToLookup(each => (ISymbol?)each.Request, each => each.Handler, SymbolEqualityComparer.Default);

    private static IEnumerable<INamedTypeSymbol> TypesIn(INamespaceOrTypeSymbol container) =>
        container.GetTypeMembers().SelectMany(type => TypesIn(type).Prepend(type))
            .Concat((container as INamespaceSymbol)?.GetNamespaceMembers().SelectMany(TypesIn) ?? []);

    // In the replicated store, each request has its own transaction on every node.
    private static bool UsesReplicatedStore(INamedTypeSymbol handler) => handler.InstanceConstructors
        .SelectMany(each => each.Parameters)
        .Any(each => each.Type.ToDisplayString() == "Catga.Store.IStoreTransaction");

    // [ForwardToLeader] and [LeaderOnly] name their behavior in an attribute, as the application's attributes can.
    private static bool AddsLeaderBehavior(AttributeData attribute) =>
        attribute.AttributeClass?.GetAttributes().SelectMany(each => each.ConstructorArguments)
            .Any(each => each.Kind == TypedConstantKind.Type && IsLeaderBehavior(each.Value as ITypeSymbol)) == true;

    private static bool IsLeaderBehavior(ITypeSymbol? type) =>
        type is { MetadataName: "ForwardToLeaderBehavior`2" or "LeaderOnlyBehavior`2" };

    private static bool IsOfCatga(IMethodSymbol method) =>
        method.ContainingNamespace.ToDisplayString() == "Catga.Service";

    private static bool Implements(ITypeSymbol type, string contract) =>
        type.AllInterfaces.Any(each => each.OriginalDefinition.ToDisplayString() == contract);

    private static bool HasAttribute(ISymbol symbol, string attribute) =>
        symbol.GetAttributes().Any(each => each.AttributeClass?.ToDisplayString() == attribute);
}
