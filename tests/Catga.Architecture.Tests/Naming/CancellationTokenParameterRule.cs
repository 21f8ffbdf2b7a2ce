using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Naming;

/// <summary>Checks that a cancellation token is called cancellationToken and is the last parameter.</summary>
internal static class CancellationTokenParameterRule
{
    internal static IEnumerable<RuleViolation> Check(IEnumerable<SourceFile> files) =>
        from file in files
        from parameters in file.Root.DescendantNodes().OfType<ParameterListSyntax>()
        where IsOurChoice(parameters.Parent)
        from parameter in parameters.Parameters
        where parameter.Type?.ToString() == "CancellationToken"
        where parameter.Identifier.ValueText != "cancellationToken" || parameter != parameters.Parameters[^1]
        select file.Wrong(
            parameter, $"({string.Join(", ", parameters.Parameters.Select(each => each.Identifier.ValueText))})",
            "Call the token cancellationToken and put it last");

    // A method that overrides another one must use the parameter names of the base class.
    private static bool IsOurChoice(SyntaxNode? owner) => owner switch
    {
        BaseMethodDeclarationSyntax method => !method.Modifiers.Any(SyntaxKind.OverrideKeyword),
        LocalFunctionStatementSyntax => true,
        _ => false,
    };
}
