using Catga.SourceGen.Models;
using Microsoft.CodeAnalysis;

namespace Catga.SourceGen.Reading;

/// <summary>Reads the handlers and behaviors that are part of chains.</summary>
internal static class HandlerOrBehaviorReader
{
    /// <summary>Reads a class that is called through one of its interfaces.</summary>
    internal static HandlerOrBehaviorModel Read(INamedTypeSymbol type, INamedTypeSymbol calledInterface) => new(
        type.FullName(),
        type.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat).Split('<')[0],
        LifetimeOf(type),
        IsReachedByName(type, calledInterface) ? null : calledInterface.FullName());

    /// <summary>
    /// Determines the lifetime: the attribute if there is one, singleton if the constructor has no parameters,
    /// otherwise scoped.
    /// </summary>
    internal static Lifetime LifetimeOf(INamedTypeSymbol type)
    {
        if (FindLifetimeAttribute(type)?.ConstructorArguments.FirstOrDefault().Value is int lifetime)
            return (Lifetime)lifetime;

        return PublicConstructors(type).All(constructor => constructor.Parameters.IsEmpty)
            ? Lifetime.Singleton
            : Lifetime.Scoped;
    }

    /// <summary>Returns the lifetime attribute of a class, or otherwise that of its assembly.</summary>
    internal static AttributeData? FindLifetimeAttribute(INamedTypeSymbol type) =>
        type.GetAttributes().Concat(type.ContainingAssembly.GetAttributes())
            .FirstOrDefault(each => each.AttributeClass.Is(KnownTypeNames.LifetimeAttribute));

    internal static IEnumerable<IMethodSymbol> PublicConstructors(INamedTypeSymbol type) =>
        type.InstanceConstructors.Where(each => each.DeclaredAccessibility == Accessibility.Public);

    /// <summary>True when the container can create the class and generated code can access it.</summary>
    internal static bool IsUsableInChain(INamedTypeSymbol type, Compilation compilation) =>
        type is { TypeKind: TypeKind.Class, IsAbstract: false, IsStatic: false }
        && type.CanBeNamedIn(compilation)
        && PublicConstructors(type).Any();

    private static bool IsReachedByName(INamedTypeSymbol type, INamedTypeSymbol calledInterface) =>
        calledInterface.GetMembers("HandleAsync").FirstOrDefault() is not { } member
        || (type.FindImplementationForInterfaceMember(member) is IMethodSymbol
            {
                DeclaredAccessibility: Accessibility.Public, ExplicitInterfaceImplementations.IsEmpty: true,
            } method
            && !IsHidden(type, method));

    // True when a derived class has another method with the same name. The compiler would call that method instead.
    private static bool IsHidden(INamedTypeSymbol type, IMethodSymbol implementation) =>
        type.SelfAndBases()
            .TakeWhile(each => !SymbolEqualityComparer.Default.Equals(each, implementation.ContainingType))
            .SelectMany(each => each.GetMembers(implementation.Name))
            .Any(each => !each.IsOverride);
}
