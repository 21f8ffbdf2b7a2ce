using Catga.SourceGen.Models;
using Microsoft.CodeAnalysis;

namespace Catga.SourceGen.Reading;

/// <summary>Finds the modules of referenced assemblies. It runs at every edit, so it reads only attributes.</summary>
internal static class ProjectReader
{
    /// <summary>Reads the project. Returns null if it does not reference the library.</summary>
    internal static ProjectModel? Read(Compilation compilation)
    {
        if (compilation.GetTypeByMetadataName(KnownTypeNames.ModuleAttribute) is null)
            return null;

        string assemblyName = compilation.AssemblyName ?? "Assembly";
        return new ProjectModel(
            assemblyName,
            GeneratedIdentifiers.OfAssembly(assemblyName),
            ModuleAttributes(compilation)
                .Select(attribute => attribute.ConstructorArguments.FirstOrDefault().Value)
                .OfType<INamedTypeSymbol>()
                .Select(module => module.FullName())
                .OrderBy(name => name, StringComparer.Ordinal)
                .ToEquatableArray());
    }

    /// <summary>The module attributes of the referenced assemblies.</summary>
    internal static IEnumerable<AttributeData> ModuleAttributes(Compilation compilation) =>
        compilation.SourceModule.ReferencedAssemblySymbols
            .Where(ReferencesLibrary)
            .SelectMany(assembly => assembly.GetAttributes())
            .Where(attribute => attribute.AttributeClass.Is(KnownTypeNames.ModuleAttribute));

    private static bool ReferencesLibrary(IAssemblySymbol assembly) =>
        assembly.Modules.Any(module => module.ReferencedAssemblies.Any(
            reference => string.Equals(reference.Name, KnownTypeNames.Library, StringComparison.Ordinal)));
}
