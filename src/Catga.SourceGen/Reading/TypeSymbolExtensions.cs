using Microsoft.CodeAnalysis;

namespace Catga.SourceGen.Reading;

internal static class TypeSymbolExtensions
{
    private const string CompilerServices = "System.Runtime.CompilerServices.";

    /// <summary>Shows full type names, keywords for special types, and question marks of type arguments.</summary>
    private static readonly SymbolDisplayFormat FullFormat = SymbolDisplayFormat.FullyQualifiedFormat
        .AddMiscellaneousOptions(SymbolDisplayMiscellaneousOptions.IncludeNullableReferenceTypeModifier);

    /// <summary>
    /// The full type name, such as <c>global::Shop.Order</c>, <c>int?</c> or
    /// <c>global::System.Collections.Generic.List&lt;string?&gt;</c>.
    /// </summary>
    internal static string FullName(this ITypeSymbol type) => type.ToDisplayString(FullFormat);

    /// <summary>The full type name. If it is a reference type, its own question mark is left out.</summary>
    internal static string FullNameWithoutMark(this ITypeSymbol type) =>
        (type.IsReferenceType ? type.WithNullableAnnotation(NullableAnnotation.NotAnnotated) : type).FullName();

    /// <summary>A question mark if the type is a reference type that can be null; otherwise an empty string.</summary>
    internal static string NullableMark(this ITypeSymbol type) =>
        type.IsReferenceType && type.NullableAnnotation == NullableAnnotation.Annotated ? "?" : "";

    /// <summary>Returns the cases of a union of C#; none for another type.</summary>
    internal static IEnumerable<ITypeSymbol> UnionCases(this ITypeSymbol type) =>
        type is INamedTypeSymbol union && (union.AllInterfaces.Any(each => each.Is(CompilerServices + "IUnion"))
            || union.GetAttributes().Any(each => each.AttributeClass.Is(CompilerServices + "UnionAttribute")))
            ? union.UnionProviders().SelectMany(each => each.GetMembers("Create")).OfType<IMethodSymbol>()
                .Concat(union.InstanceConstructors)
                .Where(each => each.Parameters.Length == 1).Select(each => each.Parameters[0].Type)
            : [];

    /// <summary>Returns the interface in which a handwritten union declares its members, if it has one.</summary>
    internal static IEnumerable<INamedTypeSymbol> UnionProviders(this ITypeSymbol type) =>
        type.Interfaces.Where(each => each.Name == "IUnionMembers");

    /// <summary>True when the type has this metadata name, such as <c>Catga.IRequestHandler`2</c>.</summary>
    internal static bool Is(this ITypeSymbol? type, string metadataName) =>
        type is INamedTypeSymbol named
        && metadataName.EndsWith(named.MetadataName, StringComparison.Ordinal)
        && string.Equals(named.OriginalDefinition.MetadataFullName(), metadataName, StringComparison.Ordinal);

    /// <summary>The full name in reflection format, such as <c>Shop.Outer+Inner`1</c>.</summary>
    internal static string MetadataFullName(this INamedTypeSymbol type)
    {
        if (type.ContainingType is { } outer)
            return outer.MetadataFullName() + "+" + type.MetadataName;

        return type.ContainingNamespace is { IsGlobalNamespace: false } space
            ? space.ToDisplayString() + "." + type.MetadataName
            : type.MetadataName;
    }

    internal static IEnumerable<INamedTypeSymbol> ImplementationsOf(this ITypeSymbol type, string interfaceName) =>
        type.AllInterfaces.Where(each => each.Is(interfaceName));

    internal static IEnumerable<INamedTypeSymbol> SelfAndBases(this INamedTypeSymbol type)
    {
        for (INamedTypeSymbol? each = type; each is not null; each = each.BaseType)
            yield return each;
    }

    internal static IEnumerable<INamedTypeSymbol> SelfAndContainers(this INamedTypeSymbol type)
    {
        for (INamedTypeSymbol? each = type; each is not null; each = each.ContainingType)
            yield return each;
    }

    /// <summary>True when code in another file of the assembly can access the type and its type arguments.</summary>
    internal static bool CanBeNamedIn(this ITypeSymbol type, Compilation compilation) => type switch
    {
        IArrayTypeSymbol array => array.ElementType.CanBeNamedIn(compilation),
        INamedTypeSymbol named => !named.IsFileLocal
            && compilation.IsSymbolAccessibleWithin(named, compilation.Assembly)
            && (named.ContainingType?.CanBeNamedIn(compilation) ?? true)
            && named.TypeArguments.All(argument => argument.CanBeNamedIn(compilation)),
        _ => type.TypeKind is not (TypeKind.TypeParameter or TypeKind.Error or TypeKind.Pointer),
    };

    /// <summary>All types of an assembly, including nested types.</summary>
    internal static IEnumerable<INamedTypeSymbol> AllTypes(this IAssemblySymbol assembly) =>
        TypesIn(assembly.GlobalNamespace);

    private static IEnumerable<INamedTypeSymbol> TypesIn(INamespaceOrTypeSymbol container)
    {
        foreach (INamespaceOrTypeSymbol member in container.GetMembers().OfType<INamespaceOrTypeSymbol>())
        {
            if (member is INamedTypeSymbol type)
                yield return type;
            foreach (INamedTypeSymbol nested in TypesIn(member))
                yield return nested;
        }
    }
}
