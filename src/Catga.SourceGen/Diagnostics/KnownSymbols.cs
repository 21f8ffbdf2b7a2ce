using Catga.SourceGen.Reading;
using Microsoft.CodeAnalysis;

namespace Catga.SourceGen.Diagnostics;

/// <summary>The types of the library in one compilation.</summary>
internal sealed class KnownSymbols
{
    private static readonly SymbolEqualityComparer Same = SymbolEqualityComparer.Default;

    private KnownSymbols(Compilation compilation)
    {
        Compilation = compilation;
        Request = Find("Catga.IRequest`1");
        StreamRequest = Find("Catga.IStreamRequest`1");
        Notification = Find(KnownTypeNames.Notification);
        RequestHandler = Find(KnownTypeNames.RequestHandler);
        StreamRequestHandler = Find(KnownTypeNames.StreamRequestHandler);
        NotificationHandler = Find(KnownTypeNames.NotificationHandler);
        PipelineBehavior = Find(KnownTypeNames.PipelineBehavior);
        StreamPipelineBehavior = Find(KnownTypeNames.StreamPipelineBehavior);
        PipelineBehaviorAttribute = Find(KnownTypeNames.PipelineBehaviorAttribute);
        Sender = Find(KnownTypeNames.Sender);
        Publisher = Find(KnownTypeNames.Publisher);
        Scheduler = Find("Catga.Jobs.IJobScheduler");
        Result = Find("Catga.CatgaResult`1");

        INamedTypeSymbol? Find(string metadataName) => compilation.GetTypeByMetadataName(metadataName);
    }

    internal Compilation Compilation { get; }

    internal INamedTypeSymbol? Request { get; }

    internal INamedTypeSymbol? StreamRequest { get; }

    internal INamedTypeSymbol? Notification { get; }

    internal INamedTypeSymbol? RequestHandler { get; }

    internal INamedTypeSymbol? StreamRequestHandler { get; }

    internal INamedTypeSymbol? NotificationHandler { get; }

    internal INamedTypeSymbol? PipelineBehavior { get; }

    internal INamedTypeSymbol? StreamPipelineBehavior { get; }

    internal INamedTypeSymbol? PipelineBehaviorAttribute { get; }

    internal INamedTypeSymbol? Sender { get; }

    internal INamedTypeSymbol? Publisher { get; }

    internal INamedTypeSymbol? Scheduler { get; }

    internal INamedTypeSymbol? Result { get; }

    /// <summary>Finds the types. Returns null if the project does not reference the library.</summary>
    internal static KnownSymbols? From(Compilation compilation) =>
        compilation.GetTypeByMetadataName("Catga.IMediator") is null ? null : new KnownSymbols(compilation);

    /// <summary>True when the type is the given library type or implements it.</summary>
    internal static bool IsOrImplements(ITypeSymbol? type, INamedTypeSymbol? known) =>
        type is not null && known is not null
        && (Same.Equals(type.OriginalDefinition, known) || ImplementationsOf(type, known).Any());

    /// <summary>The implementations of a generic library interface, one for each list of type arguments.</summary>
    internal static IEnumerable<INamedTypeSymbol> ImplementationsOf(ITypeSymbol type, INamedTypeSymbol? known) =>
        type.AllInterfaces.Where(each => Same.Equals(each.OriginalDefinition, known));

    /// <summary>True when the class is a behavior. The type can be open, as in <c>typeof(Audit&lt;,&gt;)</c>.</summary>
    internal bool IsBehavior(ITypeSymbol type) =>
        ImplementationsOf(type.OriginalDefinition, PipelineBehavior)
            .Concat(ImplementationsOf(type.OriginalDefinition, StreamPipelineBehavior))
            .Any();

    /// <summary>True when the type is the handler interface of a request or a stream request.</summary>
    internal bool IsRequestHandlerInterface(ITypeSymbol type) =>
        Same.Equals(type.OriginalDefinition, RequestHandler)
        || Same.Equals(type.OriginalDefinition, StreamRequestHandler);

    /// <summary>The handler interfaces for requests and stream requests that a class implements.</summary>
    internal IEnumerable<INamedTypeSymbol> RequestHandlersOf(ITypeSymbol type) =>
        type.AllInterfaces.Where(IsRequestHandlerInterface);

    internal IEnumerable<INamedTypeSymbol> HandlersOf(ITypeSymbol type) =>
        RequestHandlersOf(type).Concat(ImplementationsOf(type, NotificationHandler));

    /// <summary>The request and stream request interfaces that a message implements.</summary>
    internal IEnumerable<INamedTypeSymbol> RequestsOf(ITypeSymbol type) =>
        ImplementationsOf(type, Request).Concat(ImplementationsOf(type, StreamRequest));
}
