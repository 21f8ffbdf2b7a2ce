using Catga.SourceGen.Reading;
using Microsoft.CodeAnalysis;

namespace Catga.SourceGen.Diagnostics;

/// <summary>Finds declared types and their locations in the source.</summary>
internal static class SymbolWalk
{
    /// <summary>All types of an assembly, including nested types, ordered by full name.</summary>
    internal static IEnumerable<INamedTypeSymbol> TypesOf(IAssemblySymbol assembly) =>
        assembly.AllTypes().OrderBy(type => type.ToDisplayString(), StringComparer.Ordinal);

    /// <summary>True when another assembly can use the type.</summary>
    internal static bool IsPublic(INamedTypeSymbol type)
    {
        for (INamedTypeSymbol? each = type; each is not null; each = each.ContainingType)
        {
            if (each.DeclaredAccessibility != Accessibility.Public)
                return false;
        }

        return true;
    }

    /// <summary>The location of the name. For a partial type, it is the same location at every build.</summary>
    internal static Location NameOf(ISymbol symbol) => First(symbol.Locations);

    /// <summary>The first location by file and position, regardless of which analysis finished first.</summary>
    internal static Location First(IEnumerable<Location> locations) => InSourceOrder(locations, each => each).First();

    /// <summary>Orders elements by file and position.</summary>
    internal static IEnumerable<T> InSourceOrder<T>(IEnumerable<T> elements, Func<T, Location> placeOf) =>
        elements
            .OrderBy(each => placeOf(each).SourceTree?.FilePath, StringComparer.Ordinal)
            .ThenBy(each => placeOf(each).SourceSpan.Start);
}
