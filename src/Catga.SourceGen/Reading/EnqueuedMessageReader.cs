using Catga.SourceGen.Models;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.SourceGen.Reading;

/// <summary>Finds the messages that the project puts into its outbox.</summary>
/// <remarks>
/// A message needs a registered name before it can be stored. Without this reader, a message that only other processes
/// handle would fail at run time until the application calls AddMessage.
/// </remarks>
internal static class EnqueuedMessageReader
{
    /// <summary>Lists the full names of the message types, each once and in order.</summary>
    internal static IncrementalValueProvider<EquatableArray<string>> Find(SyntaxValueProvider syntax) => syntax
        .CreateSyntaxProvider(static (node, _) => MayBeEnqueue(node), Read)
        .Where(static name => name is not null).WithTrackingName(StepNames.EnqueuedMessages)
        .Collect()
        .Select(static (names, _) => names.OfType<string>()
            .Distinct(StringComparer.Ordinal).OrderBy(name => name, StringComparer.Ordinal).ToEquatableArray());

    private static bool MayBeEnqueue(SyntaxNode node) =>
        node is InvocationExpressionSyntax
        {
            ArgumentList.Arguments.Count: > 0,
            Expression: MemberAccessExpressionSyntax { Name.Identifier.ValueText: "Enqueue" },
        };

    private static string? Read(GeneratorSyntaxContext context, CancellationToken cancellationToken)
    {
        InvocationExpressionSyntax call = (InvocationExpressionSyntax)context.Node;
        return context.SemanticModel.GetSymbolInfo(call, cancellationToken).Symbol is IMethodSymbol method
            && (method.ContainingType.Is(KnownTypeNames.Outbox)
                || method.ContainingType.Is(KnownTypeNames.OutboxBuffer))
            && MessageOf(call) is { } message
            && context.SemanticModel.GetTypeInfo(message, cancellationToken).Type
                is INamedTypeSymbol { IsAbstract: false, TypeKind: TypeKind.Class or TypeKind.Struct } type
            && type.CanBeNamedIn(context.SemanticModel.Compilation)
                ? type.FullNameWithoutMark()
                : null;
    }

    private static ExpressionSyntax? MessageOf(InvocationExpressionSyntax call)
    {
        SeparatedSyntaxList<ArgumentSyntax> arguments = call.ArgumentList.Arguments;
        return (arguments.FirstOrDefault(each => each.NameColon?.Name.Identifier.ValueText == "notification")
            ?? arguments.FirstOrDefault(each => each.NameColon is null))?.Expression;
    }
}
