using System.Collections.Immutable;
using Catga.SourceGen.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA012: several requests share the fields of a handler or behavior, so they should not change.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class ChangedFieldAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.ChangedField,
        "A handler or behavior changes its own field",
        "'{0}' changes '{1}', and the next request in the same {2} sees the changed value. Use a local variable, or "
            + "add [Lifetime(ServiceLifetime.Transient)] to the class.",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "One instance handles all requests of a scope, or of the whole application.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.ChangedField + ".md");

    // Objects of these types are changed by calling their methods.
    private static readonly ImmutableHashSet<string> ChangeableTypes =
        ["System.Diagnostics.Stopwatch", "System.Text.StringBuilder"];

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols)
    {
        context.RegisterOperationAction(
            operation => Check(operation, ((IAssignmentOperation)operation.Operation).Target, symbols),
            OperationKind.SimpleAssignment,
            OperationKind.CompoundAssignment,
            OperationKind.CoalesceAssignment);
        context.RegisterOperationAction(
            operation => Check(operation, ((IIncrementOrDecrementOperation)operation.Operation).Target, symbols),
            OperationKind.Increment,
            OperationKind.Decrement);
        context.RegisterOperationAction(
            operation =>
            {
                IOperation? instance = ((IInvocationOperation)operation.Operation).Instance;
                if (instance?.Type is { } type && ChangeableTypes.Contains(type.ToDisplayString()))
                    Check(operation, instance, symbols);
            },
            OperationKind.Invocation);
    }

    private static void Check(OperationAnalysisContext context, IOperation changed, KnownSymbols symbols)
    {
        if (changed is not IMemberReferenceOperation { Instance: IInstanceReferenceOperation, Member: var member }
            || member is not (IFieldSymbol or IPropertySymbol)
            || context.ContainingSymbol is not IMethodSymbol { MethodKind: not MethodKind.Constructor }
            || !IsShared(member.ContainingType, symbols))
        {
            return;
        }

        INamedTypeSymbol type = member.ContainingType;
        bool isSingleton = HandlerOrBehaviorReader.LifetimeOf(type) == Models.Lifetime.Singleton;
        context.ReportDiagnostic(Diagnostic.Create(
            Rule,
            changed.Syntax.GetLocation(),
            SeverityOf(isSingleton && !type.IsAbstract && KeepsValueOfCall(context.Operation), context.Options),
            additionalLocations: null,
            properties: null,
            type.Name,
            member.Name,
            isSingleton ? "application" : "scope"));
    }

    // Other users would see such a value. Counters, lazy caches and state under a lock are shared on purpose.
    private static bool KeepsValueOfCall(IOperation change) =>
        !change.Syntax.Ancestors().Any(each => each is LockStatementSyntax or AccessorDeclarationSyntax)
        && change.Descendants().Any(each => IsArgument(each) || (each is ILocalReferenceOperation variable
            && variable.Local.DeclaringSyntaxReferences.Any(declaration =>
                change.SemanticModel!.GetOperation(declaration.GetSyntax()).Descendants().Any(IsArgument))));

    private static bool IsArgument(IOperation value) =>
        value is IParameterReferenceOperation && value.Type?.Name != nameof(CancellationToken);

    // An author who has chosen the lifetime knows who shares the instance.
    private static bool IsShared(INamedTypeSymbol type, KnownSymbols symbols) =>
        type.TypeKind == TypeKind.Class
        && (symbols.HandlersOf(type).Any() || symbols.IsBehavior(type))
        && HandlerOrBehaviorReader.FindLifetimeAttribute(type) is null
        && !type.GetAttributes().Any(each => each.AttributeClass.Is(KnownTypeNames.NotRegisteredAttribute));
}
