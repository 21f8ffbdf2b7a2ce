using System.Collections.Immutable;
using Catga.SourceGen.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA014: every value of a request must come from somewhere in the HTTP request.</summary>
/// <remarks>
/// <c>BindingPlan</c> in <c>Catga.AspNetCore</c> decides the same when the application starts. The analyzer cannot see
/// which types are services, so it does not report interfaces and abstract classes.
/// </remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class UnboundMemberAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.UnboundMember,
        "An endpoint cannot read a value of its request",
        "'{0}' of '{1}' has no source: the request has no body, and '{2}' cannot be parsed from a string. Implement "
            + "IParsable<{2}>, or add an attribute such as [FromServices] to '{0}'.",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "GET and DELETE requests have no body. Their values come from the route and the query.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.UnboundMember + ".md");

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols)
    {
        if (symbols.Compilation.GetTypeByMetadataName("Catga.AspNetCore.RequestEndpointExtensions") is { } extensions)
            context.RegisterSyntaxNodeAction(node => Check(node, extensions), SyntaxKind.InvocationExpression);
    }

    private static void Check(SyntaxNodeAnalysisContext context, INamedTypeSymbol extensions)
    {
        InvocationExpressionSyntax call = (InvocationExpressionSyntax)context.Node;
        if (call.Expression is not MemberAccessExpressionSyntax { Name: GenericNameSyntax name }
            || name.Identifier.ValueText is not ("MapGet" or "MapDelete")
            || context.SemanticModel.GetSymbolInfo(name, context.CancellationToken).Symbol is not IMethodSymbol method
            || !SymbolEqualityComparer.Default.Equals(method.ContainingType, extensions)
            || method.TypeArguments.FirstOrDefault() is not INamedTypeSymbol request)
        {
            return;
        }

        foreach ((ISymbol member, ITypeSymbol type) in MembersOf(request))
        {
            if (!member.GetAttributes().Any(IsPlace) && UnreadableIn(type) is { } unreadable)
            {
                Location place = name.TypeArgumentList.Arguments[0].GetLocation();

                // An optional property can be intentional, and the project may treat warnings as errors.
                DiagnosticSeverity severity =
                    member is IPropertySymbol { IsRequired: false } ? DiagnosticSeverity.Info : Rule.DefaultSeverity;
                context.ReportDiagnostic(Diagnostic.Create(
                    Rule, place, severity, additionalLocations: null, properties: null,
                    member.Name, request.Name, unreadable.Name));
            }
        }
    }

    /// <summary>The parameters of the constructor, and the other properties that clients can set.</summary>
    private static IEnumerable<(ISymbol Member, ITypeSymbol Type)> MembersOf(INamedTypeSymbol request)
    {
        IMethodSymbol[] constructors =
        [
            .. request.InstanceConstructors.Where(constructor =>
                constructor.DeclaredAccessibility == Accessibility.Public
                && !(request.IsValueType && constructor.IsImplicitlyDeclared && constructor.Parameters.IsEmpty)),
        ];
        ImmutableArray<IParameterSymbol> parameters = constructors.Length == 1 ? constructors[0].Parameters : [];
        return parameters.Select(parameter => ((ISymbol)parameter, parameter.Type)).Concat(PropertiesOf(request)
            .Where(property => !parameters.Any(parameter =>
                string.Equals(parameter.Name, property.Name, StringComparison.OrdinalIgnoreCase)))
            .Select(property => ((ISymbol)property, property.Type)));
    }

    private static IEnumerable<IPropertySymbol> PropertiesOf(INamedTypeSymbol request)
    {
        for (INamedTypeSymbol? type = request; type is not null; type = type.BaseType)
        {
            foreach (IPropertySymbol property in type.GetMembers().OfType<IPropertySymbol>())
            {
                if (property.IsRequired || IsForClients(property))
                    yield return property;
            }
        }
    }

    private static bool IsForClients(IPropertySymbol property) =>
        property is { IsStatic: false, IsIndexer: false, SetMethod.DeclaredAccessibility: Accessibility.Public }
        && !property.GetAttributes().Any(attribute => attribute.AttributeClass is { Name: "JsonIgnoreAttribute" });

    // Such as [FromServices] and [FromQuery]. The attributes of MVC and of minimal APIs have the same interfaces.
    private static bool IsPlace(AttributeData attribute) =>
        attribute.AttributeClass is { Name: "FromKeyedServicesAttribute" }
        || attribute.AttributeClass?.AllInterfaces.Any(each => each.Name
            is "IFromServiceMetadata" or "IFromQueryMetadata" or "IFromHeaderMetadata" or "IFromRouteMetadata"
            or "IFromFormMetadata" or "IFromBodyMetadata") is true;

    /// <summary>Finds the type that cannot be read without a body: the type itself, or that of its items.</summary>
    private static ITypeSymbol? UnreadableIn(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => UnreadableIn(array.ElementType),
        INamedTypeSymbol { TypeArguments.Length: 1 } generic => UnreadableIn(generic.TypeArguments[0]),
        { TypeKind: TypeKind.Class or TypeKind.Struct, IsAbstract: false }
            when !TypeGraph.IsOfFramework(type) && !HasOwnMethod(type) => type,
        _ => null,
    };

    private static bool HasOwnMethod(ITypeSymbol type)
    {
        for (ITypeSymbol? each = type; each is not null; each = each.BaseType)
        {
            if (each.GetMembers("TryParse").Concat(each.GetMembers("BindAsync")).Any(member => member.IsStatic))
                return true;
        }

        return type.AllInterfaces.Any(each => each.Name is "IParsable" or "IBindableFromHttpContext");
    }
}
