using Catga.SourceGen.Reading;
using Microsoft.CodeAnalysis;

namespace Catga.SourceGen.Diagnostics;

/// <summary>Finds the handlers that the generator registers, in this project and in referenced projects.</summary>
internal static class RegisteredHandlers
{
    /// <summary>The requests of this project that a class handles after <c>AddCatga()</c> was called.</summary>
    internal static IEnumerable<ITypeSymbol> RequestsHandledBy(INamedTypeSymbol type, KnownSymbols symbols) =>
        HandlerReader.CanBeGeneratedFor(type, symbols.Compilation)
            ? symbols.RequestHandlersOf(type)
                .Where(handler => handler.TypeArguments.All(each => each.CanBeNamedIn(symbols.Compilation)))
                .Select(handler => handler.TypeArguments[0])
            : [];

    /// <summary>The requests that referenced projects handle, each with its assembly.</summary>
    internal static IEnumerable<(ITypeSymbol Request, IAssemblySymbol Project)> InReferences(Compilation compilation) =>
        from assembly in ReferencingAssemblies(compilation)
        from attribute in assembly.GetAttributes()
        where attribute.AttributeClass.Is(KnownTypeNames.ModuleAttribute)
        from argument in attribute.NamedArguments
        where argument.Key == "Handles" && !argument.Value.IsNull
        from message in argument.Value.Values
        where message.Value is ITypeSymbol
        select ((ITypeSymbol)message.Value!, assembly);

    /// <summary>The referenced assemblies that use Catga. Only these can contain messages and handlers.</summary>
    internal static IEnumerable<IAssemblySymbol> ReferencingAssemblies(Compilation compilation) =>
        compilation.SourceModule.ReferencedAssemblySymbols.Where(assembly => assembly.Modules.Any(
            module => module.ReferencedAssemblies.Any(reference => reference.Name == KnownTypeNames.Library)));
}
