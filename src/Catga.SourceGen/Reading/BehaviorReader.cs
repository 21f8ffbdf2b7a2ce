using Catga.SourceGen.Models;
using Microsoft.CodeAnalysis;

namespace Catga.SourceGen.Reading;

/// <summary>Reads the behaviors that are declared on a handler, on its attributes, and on its assembly.</summary>
internal static class BehaviorReader
{
    /// <summary>Finds all declared behaviors that apply to the message, in the order of declaration.</summary>
    internal static IEnumerable<BehaviorModel> Read(
        INamedTypeSymbol handler,
        string behaviorInterface,
        ITypeSymbol message,
        ITypeSymbol response,
        Compilation compilation)
    {
        foreach (BehaviorDeclaration declaration in DeclaredFor(handler, compilation.Assembly))
        {
            INamedTypeSymbol? closed =
                GenericBehaviorCloser.Close(declaration.Behavior, behaviorInterface, message, response, compilation);
            if (closed is null || !HandlerOrBehaviorReader.IsUsableInChain(closed, compilation))
                continue;

            INamedTypeSymbol called = closed.ImplementationsOf(behaviorInterface)
                .First(each => SymbolEqualityComparer.Default.Equals(each.TypeArguments[0], message));
            yield return new BehaviorModel(
                HandlerOrBehaviorReader.Read(closed, called), declaration.Order, declaration.Source);
        }
    }

    /// <summary>Finds all behaviors declared for a handler, even those that do not apply to its message.</summary>
    internal static IEnumerable<BehaviorDeclaration> DeclaredFor(INamedTypeSymbol handler, IAssemblySymbol assembly) =>
    [
        .. DeclaredOn(assembly, BehaviorSource.Assembly, BehaviorSource.Assembly),
        .. DeclaredOn(handler, BehaviorSource.Handler, BehaviorSource.Attribute),
    ];

    private static IEnumerable<BehaviorDeclaration> DeclaredOn(
        ISymbol symbol, BehaviorSource direct, BehaviorSource carried)
    {
        foreach (AttributeData attribute in symbol.GetAttributes())
        {
            if (attribute.AttributeClass is not { } attributeClass)
                continue;
            if (BehaviorDeclaration.From(attribute, direct) is { } declaration)
            {
                yield return declaration;
                continue;
            }

            // This can be a custom attribute that has [PipelineBehavior] itself or inherits it.
            foreach (AttributeData carrier in attributeClass.SelfAndBases().SelectMany(each => each.GetAttributes()))
            {
                if (BehaviorDeclaration.From(carrier, carried) is { } carriedDeclaration)
                    yield return carriedDeclaration;
            }
        }
    }
}
