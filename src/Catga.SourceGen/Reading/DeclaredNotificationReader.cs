using System.Collections.Immutable;
using Catga.SourceGen.Models;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.SourceGen.Reading;

/// <summary>Finds the notifications that the project declares.</summary>
/// <remarks>
/// A handler of a base type also handles them. They then need a registered name, as if they had their own handler.
/// </remarks>
internal static class DeclaredNotificationReader
{
    internal static IncrementalValueProvider<ImmutableArray<DeclaredNotificationModel?>> Find(
        SyntaxValueProvider syntax) => syntax
        .CreateSyntaxProvider(static (node, _) => node is TypeDeclarationSyntax { BaseList: not null }, Read)
        .Where(static model => model is not null).WithTrackingName(StepNames.DeclaredNotifications)
        .Collect();

    private static DeclaredNotificationModel? Read(
        GeneratorSyntaxContext context, CancellationToken cancellationToken) =>
        context.SemanticModel.GetDeclaredSymbol(context.Node, cancellationToken)
            is INamedTypeSymbol { IsAbstract: false, TypeKind: TypeKind.Class or TypeKind.Struct } type
        && type.ImplementationsOf(KnownTypeNames.Notification).Any()
        && !type.SelfAndContainers().Any(each => each.IsGenericType)
        && type.CanBeNamedIn(context.SemanticModel.Compilation)
            ? new DeclaredNotificationModel(type.FullName(), MessageReader.NotificationBases(type))
            : null;
}
