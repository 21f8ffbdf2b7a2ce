using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.SourceGen.Reading;

/// <summary>Finds out whether a project registers its own module, which a host project cannot see otherwise.</summary>
internal static class RegistrationCallReader
{
    /// <summary>Checks only the name, because the generator cannot see the method that it generates.</summary>
    internal static IncrementalValueProvider<bool> Find(SyntaxValueProvider syntax) => syntax
        .CreateSyntaxProvider(
            static (node, _) => node is MemberAccessExpressionSyntax { Name.Identifier.ValueText: "AddCatga" },
            static (_, _) => true)
        .Collect()
        .Select(static (calls, _) => !calls.IsEmpty);

    /// <summary>Reads the result from a compiled project.</summary>
    internal static bool IsIn(IAssemblySymbol project) => project.GetAttributes()
        .Where(attribute => attribute.AttributeClass.Is(KnownTypeNames.ModuleAttribute))
        .SelectMany(attribute => attribute.NamedArguments)
        .Any(argument => argument.Key is "RegisteredReferences");
}
