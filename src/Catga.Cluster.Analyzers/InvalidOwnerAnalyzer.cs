using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.Cluster.Analyzers;

/// <summary>CATGA106: <c>[ForwardToOwner]</c> must name a key that each request of its handler has.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class InvalidOwnerAnalyzer() : ClassAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        ClusterDiagnosticIds.InvalidOwner,
        "[ForwardToOwner] cannot find a key",
        "[ForwardToOwner] on '{0}' is not valid: {1}",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "The attribute needs a request handler whose requests have a public property with the key.",
        helpLinkUri: ClusterDiagnosticIds.Pages + ClusterDiagnosticIds.InvalidOwner + ".md");

    protected override void Analyze(SymbolAnalysisContext context, INamedTypeSymbol type, ClusterSymbols symbols)
    {
        foreach ((AttributeData attribute, int index) in symbols.OwnerAttributesOf(type).Select((each, i) => (each, i)))
        {
            if (attribute is not { ConstructorArguments.Length: 1, ApplicationSyntaxReference: { } place })
                continue;

            string member = attribute.ConstructorArguments[0].Value as string ?? "";
            string? problem = type switch
            {
                _ when index > 0 => "a handler can have only one kind of owner",
                { IsGenericType: true } => "the class is generic",
                _ when !symbols.RequestsOf(type).Any() => "the class handles no command or query",
                _ => symbols.RequestsOf(type).Select(each => FindProblem(each.Request, member))
                    .FirstOrDefault(found => found is not null),
            };
            if (problem is not null)
            {
                context.ReportDiagnostic(Diagnostic.Create(
                    Rule, place.GetSyntax(context.CancellationToken).GetLocation(), type.Name, problem));
            }
        }
    }

    private static string? FindProblem(ITypeSymbol request, string name)
    {
        IPropertySymbol? key = WithBaseTypes(request).SelectMany(type => type.GetMembers(name))
            .OfType<IPropertySymbol>()
            .FirstOrDefault(each => each is { IsStatic: false, GetMethod.DeclaredAccessibility: Accessibility.Public });
        return key is null ? $"'{request.Name}' has no public property '{name}'"
            : IsKey(key.Type) ? null
            : $"'{request.Name}.{name}' is a '{key.Type.ToDisplayString()}', but a key must be a string, an integer, "
                + "an enum or a Guid. Add a property that returns the key as one of these";
    }

    private static IEnumerable<ITypeSymbol> WithBaseTypes(ITypeSymbol request)
    {
        for (ITypeSymbol? type = request; type is not null; type = type.BaseType)
            yield return type;
        foreach (INamedTypeSymbol implemented in request.AllInterfaces)
            yield return implemented;
    }

    private static bool IsKey(ITypeSymbol type) => type switch
    {
        INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } nullable =>
            IsKey(nullable.TypeArguments[0]),
        { TypeKind: TypeKind.Enum or TypeKind.Error } => true,
        { SpecialType: SpecialType.System_String or (>= SpecialType.System_SByte and <= SpecialType.System_UInt64) } =>
            true,
        _ => type.ToDisplayString() == "System.Guid",
    };
}
