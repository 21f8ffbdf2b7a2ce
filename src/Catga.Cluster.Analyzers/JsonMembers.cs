using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Cluster.Analyzers;

/// <summary>Finds out what System.Text.Json does with the members and constructors of a class or struct.</summary>
internal static class JsonMembers
{
    private const string Attributes = "System.Text.Json.Serialization";

    /// <summary>The public properties of a type, without those that the application excludes.</summary>
    internal static IEnumerable<IPropertySymbol> PropertiesOf(INamedTypeSymbol type) =>
        MembersOf(type).OfType<IPropertySymbol>().Where(property => IsPublic(property) && !IsExcluded(property));

    /// <summary>The public fields, which Catga adds to the JSON.</summary>
    internal static IEnumerable<IFieldSymbol> FieldsOf(INamedTypeSymbol type) =>
        MembersOf(type).OfType<IFieldSymbol>().Where(field =>
            field is { IsStatic: false, DeclaredAccessibility: Accessibility.Public } && !IsExcluded(field));

    /// <summary>Explains why objects of a type cannot be created from JSON; returns null when they can.</summary>
    internal static string? ExplainCreation(INamedTypeSymbol type)
    {
        IMethodSymbol[] constructors =
        [
            .. type.InstanceConstructors.Where(each => !(type.IsRecord && IsCopyConstructor(each, type))),
        ];
        IMethodSymbol[] open = [.. constructors.Where(each => each.DeclaredAccessibility == Accessibility.Public)];
        IMethodSymbol? used = constructors.FirstOrDefault(each => HasAttribute(each, "JsonConstructorAttribute"))
            ?? open.FirstOrDefault(each => each.Parameters.Length == 0)
            ?? (open.Length == 1 && !type.IsValueType ? open[0] : null);
        if (type.IsValueType && used is null)
            return null;

        IPropertySymbol[] members = [.. MembersOf(type).OfType<IPropertySymbol>().Where(IsPublic)];
        IParameterSymbol? unknown = used?.Parameters
            .FirstOrDefault(parameter => !members.Any(property => Matches(property, parameter)));
        if ((used is not null && unknown is null) || constructors.Any(each => each.Parameters.Length == 0))
            return null;
        return unknown is null
            ? "has no public constructor, or has several and none with [JsonConstructor]"
            : $"has the constructor parameter '{unknown.Name}', but no public property with this name and type";
    }

    /// <summary>Whether a type has private fields, and no member lets the serializer set any of them.</summary>
    internal static bool HidesItsValue(INamedTypeSymbol type) =>
        MembersOf(type).OfType<IFieldSymbol>().Any(field => field is
            {
                IsStatic: false,
                AssociatedSymbol: null,
                DeclaredAccessibility: not Accessibility.Public,
            })
        && !FieldsOf(type).Any()
        && !MembersOf(type).OfType<IPropertySymbol>().Any(property => IsPublic(property) && CanBeSet(type, property));

    /// <summary>Finds a public member that a collection has in addition to its items.</summary>
    internal static ISymbol? FindOwnMember(INamedTypeSymbol collection) =>
        FieldsOf(collection).FirstOrDefault() ?? (ISymbol?)PropertiesOf(collection).FirstOrDefault(IsAutomatic);

    /// <summary>True for a member that a sender can set, but that is silently omitted from the JSON.</summary>
    /// <remarks>An initializer or a public property with custom code can give it its value on the leader.</remarks>
    internal static bool IsHidden(ISymbol member) =>
        !member.IsStatic && member.DeclaredAccessibility is Accessibility.Internal or Accessibility.ProtectedOrInternal
        && member switch
        {
            IFieldSymbol field => !field.IsReadOnly,
            IPropertySymbol { SetMethod.DeclaredAccessibility: not (Accessibility.Private or Accessibility.Protected) }
                property => IsAutomatic(property),
            _ => false,
        }
        && !HasAttribute(member, "JsonIncludeAttribute") && !IsExcluded(member)
        && !member.DeclaringSyntaxReferences.Any(declaration => IsComputed(declaration.GetSyntax()))
        && !PropertiesOf(member.ContainingType).Any(each => each.SetMethod is not null && !IsAutomatic(each));

    internal static bool HasConverter(ISymbol symbol) => HasAttribute(symbol, "JsonConverterAttribute");

    internal static bool HasAttribute(ISymbol symbol, string attribute) => symbol.GetAttributes().Any(each =>
        each.AttributeClass?.Name == attribute
        && each.AttributeClass.ContainingNamespace.ToDisplayString() == Attributes);

    internal static bool IsOfTheFramework(ITypeSymbol type)
    {
        INamespaceSymbol? space = type.ContainingNamespace;
        while (space is { IsGlobalNamespace: false, ContainingNamespace.IsGlobalNamespace: false })
            space = space.ContainingNamespace;
        return type.SpecialType != SpecialType.None || space?.Name is "System" or "Microsoft";
    }

    private static IEnumerable<ISymbol> MembersOf(INamedTypeSymbol type)
    {
        for (INamedTypeSymbol? each = type; each is not null && !IsOfTheFramework(each); each = each.BaseType)
        {
            foreach (ISymbol member in each.GetMembers())
                yield return member;
        }
    }

    private static bool IsComputed(SyntaxNode declaration) =>
        declaration.ChildNodes().OfType<EqualsValueClauseSyntax>().Any(initializer =>
            initializer.DescendantNodes().OfType<IdentifierNameSyntax>().Any());

    private static bool CanBeSet(INamedTypeSymbol type, IPropertySymbol property) =>
        property.SetMethod is not null
        || IsAutomatic(property)
        || type.InstanceConstructors.Any(each => each.Parameters.Any(parameter => Matches(property, parameter))
            && (!type.IsValueType || HasAttribute(each, "JsonConstructorAttribute")))
        || MembersOf(type).OfType<IFieldSymbol>().Any(field =>
            string.Equals(field.Name.TrimStart('_'), property.Name, StringComparison.OrdinalIgnoreCase));

    // For a property in another assembly, only [CompilerGenerated] shows that it is auto-implemented.
    private static bool IsAutomatic(IPropertySymbol property) =>
        property.ContainingType.GetMembers().OfType<IFieldSymbol>()
            .Any(field => SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property))
        || property.GetMethod?.GetAttributes()
            .Any(each => each.AttributeClass?.Name == "CompilerGeneratedAttribute") == true;

    private static bool IsPublic(IPropertySymbol property) =>
        property is { IsStatic: false, IsIndexer: false, GetMethod: not null }
        && (property.DeclaredAccessibility == Accessibility.Public || HasAttribute(property, "JsonIncludeAttribute"));

    private static bool IsExcluded(ISymbol member) =>
        HasAttribute(member, "JsonIgnoreAttribute") || HasConverter(member);

    private static bool Matches(IPropertySymbol property, IParameterSymbol parameter) =>
        string.Equals(parameter.Name, property.Name, StringComparison.OrdinalIgnoreCase)
        && SymbolEqualityComparer.Default.Equals(parameter.Type, property.Type);

    private static bool IsCopyConstructor(IMethodSymbol constructor, INamedTypeSymbol type) =>
        constructor.Parameters.Length == 1
        && SymbolEqualityComparer.Default.Equals(constructor.Parameters[0].Type, type);
}
