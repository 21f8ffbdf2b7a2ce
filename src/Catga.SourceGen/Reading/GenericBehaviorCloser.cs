using Microsoft.CodeAnalysis;

namespace Catga.SourceGen.Reading;

/// <summary>Closes a generic behavior's type for one message, if its interface and constraints allow it.</summary>
internal static class GenericBehaviorCloser
{
    /// <summary>Constructs the type of a behavior for one message.</summary>
    /// <param name="behavior">
    /// The behavior as written in <c>typeof</c>. It can be closed, or open like <c>Audit&lt;,&gt;</c>.
    /// </param>
    /// <param name="behaviorInterface">The metadata name of the behavior interface.</param>
    /// <param name="message">The message.</param>
    /// <param name="response">The type of the response, or of a stream's items.</param>
    /// <param name="compilation">The compilation, which checks conversions between types.</param>
    /// <returns>The closed type, or null when the behavior does not apply to the message.</returns>
    internal static INamedTypeSymbol? Close(
        INamedTypeSymbol behavior,
        string behaviorInterface,
        ITypeSymbol message,
        ITypeSymbol response,
        Compilation compilation)
    {
        INamedTypeSymbol definition = behavior.IsUnboundGenericType ? behavior.OriginalDefinition : behavior;
        foreach (INamedTypeSymbol pattern in definition.ImplementationsOf(behaviorInterface))
        {
            Dictionary<ITypeParameterSymbol, ITypeSymbol> found = new(SymbolEqualityComparer.Default);
            if (!Unify(pattern.TypeArguments[0], message, found) || !Unify(pattern.TypeArguments[1], response, found))
                continue;
            if (!behavior.IsUnboundGenericType)
                return behavior;
            if (definition.TypeParameters.All(parameter => found.ContainsKey(parameter))
                && definition.TypeParameters.All(parameter =>
                    GenericConstraintChecker.Allow(parameter, found, compilation)))
            {
                return definition.Construct([.. definition.TypeParameters.Select(parameter => found[parameter])]);
            }
        }

        return null;
    }

    // The pattern is a type argument of the behavior's interface: TRequest, List<TItem>, Order[] or Order.
    private static bool Unify(
        ITypeSymbol pattern, ITypeSymbol type, Dictionary<ITypeParameterSymbol, ITypeSymbol> found) =>
        pattern switch
        {
            ITypeParameterSymbol parameter when found.TryGetValue(parameter, out ITypeSymbol earlier) =>
                SymbolEqualityComparer.Default.Equals(earlier, type),
            ITypeParameterSymbol parameter => Remember(parameter, type, found),
            IArrayTypeSymbol array => type is IArrayTypeSymbol other
                && array.Rank == other.Rank
                && Unify(array.ElementType, other.ElementType, found),
            INamedTypeSymbol { IsGenericType: true } named => type is INamedTypeSymbol other
                && SymbolEqualityComparer.Default.Equals(named.OriginalDefinition, other.OriginalDefinition)
                && named.TypeArguments
                    .Zip(other.TypeArguments, (left, right) => Unify(left, right, found))
                    .All(fits => fits),
            _ => SymbolEqualityComparer.Default.Equals(pattern, type),
        };

    private static bool Remember(
        ITypeParameterSymbol parameter, ITypeSymbol type, Dictionary<ITypeParameterSymbol, ITypeSymbol> found)
    {
        found.Add(parameter, type);
        return true;
    }
}
