using Catga.SourceGen.Models;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.SourceGen.Reading;

/// <summary>Finds the types whose members Catga reads by reflection, so that trimming must keep them.</summary>
/// <remarks>
/// Without its members, an invalid request would count as valid, a failed result as a success, and a value as complete.
/// The search includes referenced projects, because only the published project knows that it is trimmed.
/// </remarks>
internal static class PreservedTypeReader
{
    private const string Annotations = "System.ComponentModel.DataAnnotations.";

    private static readonly string[] TrimmingProperties =
        ["PublishAot", "PublishTrimmed", "EnableAotAnalyzer", "EnableTrimAnalyzer"];

    private static readonly string[] ResultLibraries =
        ["Ardalis.Result", "CSharpFunctionalExtensions", "ErrorOr", "FluentResults", "OneOf"];

    /// <summary>Whether the project can be trimmed. The SDK passes the last two properties by itself.</summary>
    internal static bool IsTrimmed(AnalyzerConfigOptionsProvider options) => TrimmingProperties.Any(name =>
        options.GlobalOptions.TryGetValue($"build_property.{name}", out string? value)
        && value.Trim().Equals("true", StringComparison.OrdinalIgnoreCase));

    internal static EquatableArray<PreservedTypeModel> Read(
        Compilation compilation, CancellationToken cancellationToken)
    {
        INamedTypeSymbol[] declared = [.. FindAssemblies(compilation).SelectMany(TypeSymbolExtensions.AllTypes)];

        // Only a handler shows the type arguments of a generic request.
        INamedTypeSymbol[] requests =
        [
            .. declared.Where(type => type.ImplementationsOf(KnownTypeNames.Request).Any()),
            .. declared
                .SelectMany(type => type.ImplementationsOf(KnownTypeNames.RequestHandler)
                    .Concat(type.ImplementationsOf(KnownTypeNames.StreamRequestHandler)))
                .Select(handler => handler.TypeArguments[0]).OfType<INamedTypeSymbol>(),
        ];
        TypeGraph graph = new(declared);
        IEnumerable<ITypeSymbol> results = requests
            .SelectMany(request => request.ImplementationsOf(KnownTypeNames.Request))
            .Select(request => request.TypeArguments[0])
            .Select(type => type.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T
                ? ((INamedTypeSymbol)type).TypeArguments[0]
                : type)
            .Where(IsResultType);
        IEnumerable<ITypeSymbol> serialized = declared.Concat(FindPublicJsonContexts(compilation))
            .SelectMany(type => type.GetAttributes())
            .Where(attribute => attribute.AttributeClass.Is("System.Text.Json.Serialization.JsonSerializableAttribute"))
            .Select(attribute => attribute.ConstructorArguments.FirstOrDefault().Value)
            .OfType<ITypeSymbol>();

        return graph.Walk(results.Concat(serialized), objects: [], cancellationToken).Keys
            .Where(type => !TypeGraph.IsOfFramework(type) && !IsOfLibrary(type.ContainingAssembly, compilation))
            .Concat(FindValidated(graph, requests, declared, cancellationToken))
            .Concat(FindForwardedExceptions(compilation))
            .OfType<INamedTypeSymbol>()
            .Where(type => type is { SpecialType: SpecialType.None, TypeKind: not (TypeKind.Error or TypeKind.Enum) })
            .Where(HasMembersToKeep)
            .Select(type => Describe(type, compilation))
            .Distinct()
            .OrderBy(type => type.TypeName, StringComparer.Ordinal)
            .ToEquatableArray();
    }

    // A cluster copies the fields of an exception to the node of the sender. Any library of the application can throw.
    private static IEnumerable<INamedTypeSymbol> FindForwardedExceptions(Compilation compilation) =>
        compilation.GetTypeByMetadataName("Catga.Cluster.ForwardingOptions") is null
            ? []
            : compilation.SourceModule.ReferencedAssemblySymbols
                .Where(assembly => !TypeGraph.IsOfFramework(assembly) && !IsOfLibrary(assembly, compilation))
                .Prepend(compilation.Assembly)
                .SelectMany(TypeSymbolExtensions.AllTypes)
                .Where(type => type.SelfAndBases().Any(each => each.Is("System.Exception")));

    // Returns the types that have rules, and those through which a request contains them.
    private static HashSet<ITypeSymbol> FindValidated(
        TypeGraph graph, INamedTypeSymbol[] requests, INamedTypeSymbol[] declared, CancellationToken cancellationToken)
    {
        // A member of type object can hold any type that has or contains rules.
        HashSet<ITypeSymbol> leadingToRules = FindLeadingToRules(graph.Walk(declared, objects: [], cancellationToken));
        Dictionary<ITypeSymbol, List<ITypeSymbol>> owners =
            graph.Walk(requests, [.. declared.Where(leadingToRules.Contains)], cancellationToken);
        HashSet<ITypeSymbol> found = FindLeadingToRules(owners);
        if (found.Any(type => type.SpecialType == SpecialType.System_Object || type.TypeKind == TypeKind.Dynamic))
            found.UnionWith(declared.Where(IsGenericContainer));

        // [Length] and its relatives read the Count property of a collection.
        found.UnionWith(found.OfType<INamedTypeSymbol>().Where(HasRules)
            .SelectMany(type => type.GetMembers().OfType<IPropertySymbol>()).Select(property => property.Type)
            .Where(type => type.GetMembers("Count").Length > 0).ToArray());
        return found;
    }

    private static bool IsGenericContainer(INamedTypeSymbol type) => type.IsGenericType
        && !ResultLibraries.Contains(type.ContainingAssembly.Name)
        && type.GetMembers().OfType<IPropertySymbol>().Any(property => property.Type is ITypeParameterSymbol);

    private static HashSet<ITypeSymbol> FindLeadingToRules(Dictionary<ITypeSymbol, List<ITypeSymbol>> owners)
    {
        HashSet<ITypeSymbol> found = new(SymbolEqualityComparer.Default);
        Stack<ITypeSymbol> ahead = new(owners.Keys.OfType<INamedTypeSymbol>().Where(HasRules));
        while (ahead.Count > 0)
        {
            ITypeSymbol type = ahead.Pop();
            if (found.Add(type))
                owners[type].ForEach(ahead.Push);
        }

        return found;
    }

    // A project of contracts can have the application's JSON context without using Catga.
    private static IEnumerable<INamedTypeSymbol> FindPublicJsonContexts(Compilation compilation) =>
        compilation.SourceModule.ReferencedAssemblySymbols
            .Where(assembly => !TypeGraph.IsOfFramework(assembly)
                && assembly.Modules.SelectMany(module => module.ReferencedAssemblies)
                    .Any(reference => reference.Name is "System.Text.Json"))
            .SelectMany(TypeSymbolExtensions.AllTypes)
            .Where(type => type.DeclaredAccessibility == Accessibility.Public
                && type.BaseType.Is("System.Text.Json.Serialization.JsonSerializerContext"));

    private static IEnumerable<IAssemblySymbol> FindAssemblies(Compilation compilation) =>
        compilation.SourceModule.ReferencedAssemblySymbols
            .Where(assembly => !IsOfLibrary(assembly, compilation) && (ResultLibraries.Contains(assembly.Name)
                || assembly.Modules.SelectMany(module => module.ReferencedAssemblies)
                    .Any(reference => reference.Name is KnownTypeNames.Library or "Catga.Abstractions"
                        || (reference.Name is "System.ComponentModel.Annotations"
                            && !TypeGraph.IsOfFramework(assembly)))))
            .Prepend(compilation.Assembly);

    // Catga's own types need no reflection. An application's project can have a similar name, but has a module.
    private static bool IsOfLibrary(IAssemblySymbol? assembly, Compilation compilation) =>
        assembly?.Name.Split('.')[0] == KnownTypeNames.Library
        && !SymbolEqualityComparer.Default.Equals(assembly, compilation.Assembly)
        && !assembly.GetAttributes().Any(attribute => attribute.AttributeClass.Is(KnownTypeNames.ModuleAttribute));

    // Trimming warns about an attribute that keeps nothing. A class always has a constructor.
    private static bool HasMembersToKeep(INamedTypeSymbol type) =>
        type.TypeKind == TypeKind.Class || type.Interfaces.Length > 0
        || type.GetMembers().Any(member => member is IPropertySymbol or IFieldSymbol);

    private static bool IsResultType(ITypeSymbol type) =>
        type.UnionCases().Any() || type.AllInterfaces.Append(type).Any(
            each => each.Is("Catga.IResultType") || ResultLibraries.Contains(each.ContainingAssembly?.Name));

    private static bool HasRules(INamedTypeSymbol type) => !TypeGraph.IsOfFramework(type)
        && (type.AllInterfaces.Any(each => each.Is(Annotations + "IValidatableObject"))
            || type.GetMembers().OfType<IPropertySymbol>()
                .Concat<ISymbol>(type.InstanceConstructors.SelectMany(constructor => constructor.Parameters))
                .Append(type)
                .SelectMany(symbol => symbol.GetAttributes())
                .Any(attribute => attribute.AttributeClass?.SelfAndBases()
                    .Any(each => each.Is(Annotations + "ValidationAttribute")) == true));

    // A name as text also reaches private and generic types, but typeof keeps the code for a struct's type arguments.
    private static PreservedTypeModel Describe(INamedTypeSymbol type, Compilation compilation) =>
        type.IsGenericType && !type.IsUnboundGenericType && type.CanBeNamedIn(compilation)
        && Compiles(type, compilation)
            ? new(type.ToDisplayString(SymbolDisplayFormat.FullyQualifiedFormat), AssemblyName: null)
            : new(
                type.OriginalDefinition.MetadataFullName().Replace('+', '.').Replace("@", ""),
                type.ContainingAssembly.Name);

    // No pragma suppresses the error for an obsolete type, or for one that needs an extern alias.
    private static bool Compiles(ITypeSymbol type, Compilation compilation) => type switch
    {
        IArrayTypeSymbol array => Compiles(array.ElementType, compilation),
        INamedTypeSymbol named =>
            !named.GetAttributes().Any(attribute => attribute.AttributeClass.Is("System.ObsoleteAttribute"))
            && (compilation.GetMetadataReference(named.ContainingAssembly)?.Properties.Aliases is not { } aliases
                || aliases.IsEmpty || aliases.Contains(MetadataReferenceProperties.GlobalAlias, StringComparer.Ordinal))
            && (named.ContainingType is not { } outer || Compiles(outer, compilation))
            && named.TypeArguments.All(argument => Compiles(argument, compilation)),
        _ => true,
    };
}
