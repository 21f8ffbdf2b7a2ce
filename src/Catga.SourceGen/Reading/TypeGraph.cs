using Microsoft.CodeAnalysis;

namespace Catga.SourceGen.Reading;

/// <summary>Finds the types that a value can contain at run time.</summary>
internal sealed class TypeGraph
{
    // A type such as Tree<T> can have a member of type Tree<List<T>>, and so on without end. So the search follows only
    // the type arguments of a type that is nested this much deeper than the generic type that started the chain.
    private const int MaxAddedNesting = 3;

    private readonly ILookup<ISymbol?, INamedTypeSymbol> _derivedTypes;

    /// <summary>Creates a graph.</summary>
    /// <param name="declared">The types that can take the place of their base types and interfaces.</param>
    internal TypeGraph(IEnumerable<INamedTypeSymbol> declared) => _derivedTypes =
        (from type in declared
         from parent in type.SelfAndBases().Skip(1).Concat(type.AllInterfaces)
         where !IsOfFramework(parent)
         select (Parent: parent.OriginalDefinition, Type: type))
        .ToLookup(pair => (ISymbol?)pair.Parent, pair => pair.Type, SymbolEqualityComparer.Default);

    internal static bool IsOfFramework(ITypeSymbol type) => IsOfFramework(type.ContainingAssembly);

    /// <summary>Whether an assembly is signed as a part of .NET. The library has the same list of keys.</summary>
    internal static bool IsOfFramework(IAssemblySymbol? assembly) =>
        assembly is { Identity.PublicKeyToken: { IsEmpty: false } token }
        && BitConverter.ToString([.. token])
            is "7C-EC-85-D7-BE-A7-79-8E" or "B0-3F-5F-7F-11-D5-0A-3A" or "B7-7A-5C-56-19-34-E0-89"
            or "CC-7B-13-FF-CD-2D-DD-51" or "31-BF-38-56-AD-36-4E-35" or "AD-B9-79-38-29-DD-AE-60";

    /// <summary>Returns the roots and all types in them, each with the types that contain it directly.</summary>
    /// <param name="roots">The types to start with.</param>
    /// <param name="objects">The types that an <c>object</c> or a framework interface can hold.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    internal Dictionary<ITypeSymbol, List<ITypeSymbol>> Walk(
        IEnumerable<ITypeSymbol> roots, IReadOnlyList<INamedTypeSymbol> objects, CancellationToken cancellationToken)
    {
        Dictionary<ITypeSymbol, List<ITypeSymbol>> owners = new(SymbolEqualityComparer.Default);
        Stack<Step> ahead = new(roots.Select(root => new Step(root, Owner: null, MaxNesting: null)));
        while (ahead.Count > 0)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Step step = ahead.Pop();
            int nesting = NestingOf(step.Type);
            if (step.Type is INamedTypeSymbol named && nesting > step.MaxNesting)
            {
                foreach (ITypeSymbol argument in named.TypeArguments)
                    ahead.Push(step with { Type = argument });
                continue;
            }

            if (!owners.TryGetValue(step.Type, out List<ITypeSymbol>? known))
            {
                owners[step.Type] = known = [];
                int? limit = nesting == 0 ? null : step.MaxNesting ?? (nesting + MaxAddedNesting);
                foreach (ITypeSymbol part in PartsOf(step.Type, objects))
                    ahead.Push(new(part, step.Type, limit));
            }

            if (step.Owner is not null)
                known.Add(step.Owner);
        }

        return owners;
    }

    private static int NestingOf(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => 1 + NestingOf(array.ElementType),
        INamedTypeSymbol { IsGenericType: true } generic => 1 + generic.TypeArguments
            .Concat(generic.ContainingType is { } outer ? [outer] : []).Max(NestingOf),
        _ => 0,
    };

    private static ITypeSymbol? ValueTypeOf(ISymbol member) => member switch
    {
        { IsStatic: true } => null,
        { DeclaredAccessibility: not Accessibility.Public } when !member.GetAttributes().Any(IsJsonInclude) => null,
        IPropertySymbol { IsIndexer: false } property => property.Type,
        IFieldSymbol field => field.Type,
        _ => null,
    };

    private static bool IsJsonInclude(AttributeData attribute) =>
        attribute.AttributeClass.Is("System.Text.Json.Serialization.JsonIncludeAttribute");

    private IEnumerable<ITypeSymbol> PartsOf(ITypeSymbol type, IReadOnlyList<INamedTypeSymbol> objects)
    {
        if (type is IArrayTypeSymbol array)
            return [array.ElementType];
        if (type.SpecialType == SpecialType.System_Object || type.TypeKind == TypeKind.Dynamic)
            return objects;
        if (type is not INamedTypeSymbol named || type.SpecialType == SpecialType.System_String)
            return [];

        // The items of a dictionary are pairs, which are not among its type arguments.
        IEnumerable<ITypeSymbol> parts = named.TypeArguments.Concat(named.AllInterfaces.Where(each =>
            each.OriginalDefinition.SpecialType == SpecialType.System_Collections_Generic_IEnumerable_T));
        if (IsOfFramework(named))
        {
            return named.TypeKind == TypeKind.Interface && !named.IsGenericType
                ? objects.Where(each => each.AllInterfaces.Contains(named, SymbolEqualityComparer.Default))
                : parts;
        }

        return parts
            .Concat(named.GetMembers().Select(ValueTypeOf).OfType<ITypeSymbol>())
            .Concat(named.UnionCases().Concat(named.UnionProviders()))
            .Concat(named.SelfAndBases().Skip(1).Take(1).Where(parent => parent.BaseType is not null))
            .Concat(_derivedTypes[named.OriginalDefinition]);
    }

    private sealed record Step(ITypeSymbol Type, ITypeSymbol? Owner, int? MaxNesting);
}
