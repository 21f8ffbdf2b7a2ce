using Microsoft.CodeAnalysis;

namespace Catga.Cluster.Analyzers;

/// <summary>The library types that the analyzers need, found by name in one compilation.</summary>
internal sealed class ClusterSymbols
{
    private readonly INamedTypeSymbol _requestHandler;
    private readonly INamedTypeSymbol _streamHandler;
    private readonly INamedTypeSymbol _leaderOnly;
    private readonly INamedTypeSymbol _forward;
    private readonly INamedTypeSymbol? _toOwner;
    private readonly bool _forwardsAll;

    private ClusterSymbols(
        Compilation compilation,
        INamedTypeSymbol requestHandler,
        INamedTypeSymbol streamHandler,
        INamedTypeSymbol leaderOnly,
        INamedTypeSymbol forward)
    {
        _requestHandler = requestHandler;
        _streamHandler = streamHandler;
        _leaderOnly = leaderOnly;
        _forward = forward;
        _toOwner = compilation.GetTypeByMetadataName("Catga.Cluster.ForwardToOwnerAttribute`1");
        _forwardsAll = compilation.Assembly.GetAttributes().Any(each => Is(each.AttributeClass, forward));
    }

    /// <summary>Finds the types. Returns null if the project does not reference the cluster package.</summary>
    internal static ClusterSymbols? From(Compilation compilation) =>
        compilation.GetTypeByMetadataName("Catga.IRequestHandler`2") is { } requestHandler
        && compilation.GetTypeByMetadataName("Catga.IStreamRequestHandler`2") is { } streamHandler
        && compilation.GetTypeByMetadataName("Catga.Cluster.LeaderOnlyAttribute") is { } leaderOnly
        && compilation.GetTypeByMetadataName("Catga.Cluster.ForwardToLeaderAttribute") is { } forward
            ? new ClusterSymbols(compilation, requestHandler, streamHandler, leaderOnly, forward)
            : null;

    /// <summary>The <c>[LeaderOnly]</c> and <c>[ForwardToLeader]</c> attributes of a class.</summary>
    internal IEnumerable<AttributeData> LeaderAttributesOf(INamedTypeSymbol type) =>
        type.GetAttributes().Where(each => Is(each.AttributeClass, _leaderOnly) || Is(each.AttributeClass, _forward));

    /// <summary>The <c>[ForwardToOwner]</c> attributes of a class.</summary>
    internal IEnumerable<AttributeData> OwnerAttributesOf(INamedTypeSymbol type) => type.GetAttributes()
        .Where(each => _toOwner is not null && Is(each.AttributeClass?.OriginalDefinition, _toOwner));

    /// <summary>The requests of a handler that can be forwarded, including those of the Mediator package.</summary>
    internal IEnumerable<(ITypeSymbol Request, ITypeSymbol Answer)> ForwardedRequestsOf(INamedTypeSymbol handler) =>
        (_forwardsAll || HasForward(handler) || OwnerAttributesOf(handler).Any() ? RequestsOf(handler) : [])
            .Concat(MediatorMessagesOf(handler).Where(each => InheritsForward(each.Request)));

    /// <summary>The requests, commands and queries of the Mediator package that a class handles.</summary>
    internal static IEnumerable<(ITypeSymbol Request, ITypeSymbol Answer)> MediatorMessagesOf(
        INamedTypeSymbol handler) => handler.IsAbstract ? [] : handler.AllInterfaces
        .Where(each => each is
        {
            MetadataName: "IRequestHandler`2" or "ICommandHandler`2" or "IQueryHandler`2",
            ContainingNamespace: { Name: "Mediator", ContainingNamespace.IsGlobalNamespace: true },
        })
        .Select(each => (each.TypeArguments[0], each.TypeArguments[1]));

    internal IEnumerable<(ITypeSymbol Request, ITypeSymbol Answer)> RequestsOf(INamedTypeSymbol handler) =>
        handler.IsAbstract ? [] : handler.AllInterfaces
            .Where(each => Is(each.OriginalDefinition, _requestHandler))
            .Select(each => (each.TypeArguments[0], each.TypeArguments[1]));

    internal static bool HandlesEvents(INamedTypeSymbol handler) => !handler.IsAbstract && handler.AllInterfaces.Any(
        each => each.OriginalDefinition.ToDisplayString() == "Catga.INotificationHandler<TNotification>");

    /// <summary>True when the class handles stream requests.</summary>
    internal bool HandlesStreams(INamedTypeSymbol handler) =>
        handler.AllInterfaces.Any(each => Is(each.OriginalDefinition, _streamHandler));

    /// <summary>
    /// True when the class is a request, a command or a query of the Mediator package. The attributes are on the
    /// message there, and <c>Catga.Cluster.Mediator</c> follows them.
    /// </summary>
    internal static bool IsMediatorMessage(INamedTypeSymbol type) => type.AllInterfaces.Any(each =>
        each.ToDisplayString() is "Mediator.IBaseRequest" or "Mediator.IBaseCommand" or "Mediator.IBaseQuery");

    private bool HasForward(ITypeSymbol type) => type.GetAttributes().Any(each => Is(each.AttributeClass, _forward));

    // The nearest type that has a cluster attribute decides.
    private bool InheritsForward(ITypeSymbol? message) => message is INamedTypeSymbol type
        && (LeaderAttributesOf(type).Any() ? HasForward(type) : InheritsForward(type.BaseType));

    private static bool Is(ISymbol? one, ISymbol other) => SymbolEqualityComparer.Default.Equals(one, other);
}
