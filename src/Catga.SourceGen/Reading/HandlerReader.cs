using Catga.SourceGen.Models;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.SourceGen.Reading;

/// <summary>Finds the handler classes of the project.</summary>
internal static class HandlerReader
{
    /// <summary>
    /// True when the node is a class or record with a base type. The check is simple because it runs for every node at
    /// every edit.
    /// </summary>
    internal static bool MayBeHandler(SyntaxNode node) =>
        node is ClassDeclarationSyntax { BaseList: not null } or RecordDeclarationSyntax { BaseList: not null };

    internal static HandlerClassModel? Read(GeneratorSyntaxContext context, CancellationToken cancellationToken)
    {
        if (context.SemanticModel.GetDeclaredSymbol(context.Node, cancellationToken) is not INamedTypeSymbol type
            || !HandlesSomething(type)
            || !IsFirstPart(type, context.Node, cancellationToken)
            || !CanBeGeneratedFor(type, context.SemanticModel.Compilation))
        {
            return null;
        }

        Compilation compilation = context.SemanticModel.Compilation;
        HandlerClassModel model = new(
            Handlers(type, compilation).ToEquatableArray(),
            NotificationHandlers(type, compilation).ToEquatableArray());
        return model.Handlers.Count + model.NotificationHandlers.Count == 0 ? null : model;
    }

    /// <summary>True when the generator can register the class. The caller checks whether it is a handler.</summary>
    internal static bool CanBeGeneratedFor(INamedTypeSymbol type, Compilation compilation) =>
        IsRegistrable(type) && HandlerOrBehaviorReader.IsUsableInChain(type, compilation);

    /// <summary>Determines whether a handler in any project is registered by the generator of that project.</summary>
    internal static bool IsRegisteredHandler(INamedTypeSymbol type) =>
        type.TypeKind == TypeKind.Class && HandlesSomething(type) && IsRegistrable(type) && !type.IsFileLocal
        && type.SelfAndContainers().All(each => each.DeclaredAccessibility
            is Accessibility.Public or Accessibility.Internal or Accessibility.ProtectedOrInternal);

    private static bool IsRegistrable(INamedTypeSymbol type) =>
        type is { IsAbstract: false, IsUnboundGenericType: false }
        && !type.SelfAndContainers().Any(each => each.IsGenericType)
        && !type.GetAttributes().Any(each => each.AttributeClass.Is(KnownTypeNames.NotRegisteredAttribute));

    // This check comes first, because most classes with a base type are not handlers.
    private static bool HandlesSomething(INamedTypeSymbol type) => type.AllInterfaces.Any(each =>
        each.Is(KnownTypeNames.RequestHandler) || each.Is(KnownTypeNames.StreamRequestHandler)
        || each.Is(KnownTypeNames.NotificationHandler));

    private static IEnumerable<HandlerModel> Handlers(INamedTypeSymbol type, Compilation compilation) =>
        type.ImplementationsOf(KnownTypeNames.RequestHandler)
            .Select(called => Handler(ChainKind.Request, type, called, KnownTypeNames.PipelineBehavior, compilation))
            .Concat(type.ImplementationsOf(KnownTypeNames.StreamRequestHandler)
                .Select(called =>
                    Handler(ChainKind.Stream, type, called, KnownTypeNames.StreamPipelineBehavior, compilation)))
            .OfType<HandlerModel>();

    private static HandlerModel? Handler(
        ChainKind kind,
        INamedTypeSymbol type,
        INamedTypeSymbol called,
        string behaviorInterface,
        Compilation compilation)
    {
        ITypeSymbol response = called.TypeArguments[1];
        if (called.TypeArguments[0] is not INamedTypeSymbol message
            || !message.CanBeNamedIn(compilation)
            || !response.CanBeNamedIn(compilation))
        {
            return null;
        }

        return new HandlerModel(
            kind,
            MessageReader.Read(message),
            response.FullNameWithoutMark(),
            response.NullableMark(),
            HandlerOrBehaviorReader.Read(type, called),
            BehaviorReader.Read(type, behaviorInterface, message, response, compilation).ToEquatableArray());
    }

    private static IEnumerable<NotificationHandlerModel> NotificationHandlers(
        INamedTypeSymbol type, Compilation compilation)
    {
        foreach (INamedTypeSymbol called in type.ImplementationsOf(KnownTypeNames.NotificationHandler))
        {
            // A message that is also a request already has a chain. An analyzer reports such messages.
            if (called.TypeArguments[0] is INamedTypeSymbol notification
                && notification.CanBeNamedIn(compilation)
                && !notification.ImplementationsOf(KnownTypeNames.Request).Any())
            {
                yield return new NotificationHandlerModel(
                    MessageReader.Read(notification),
                    MessageReader.NotificationBases(notification),
                    HandlerOrBehaviorReader.Read(type, called),
                    type.MetadataFullName(),
                    OrderOf(type));
            }
        }
    }

    private static int OrderOf(INamedTypeSymbol type) =>
        type.GetAttributes().FirstOrDefault(each => each.AttributeClass.Is(KnownTypeNames.HandlerOrderAttribute))
            ?.ConstructorArguments.FirstOrDefault().Value is int order ? order : 0;

    // A partial class has several declarations. Only the first one with a base type is used.
    private static bool IsFirstPart(INamedTypeSymbol type, SyntaxNode node, CancellationToken cancellationToken) =>
        type.DeclaringSyntaxReferences.Length == 1
        || type.DeclaringSyntaxReferences.Select(part => part.GetSyntax(cancellationToken)).First(MayBeHandler) == node;
}
