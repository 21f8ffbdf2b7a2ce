using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Appends a suffix to the name of each type that a program declares.</summary>
internal static class TypeRenamer
{
    internal static CSharpCompilation Rename(CSharpCompilation program, string suffix) => program.RemoveAllSyntaxTrees()
        .AddSyntaxTrees(program.SyntaxTrees.Select(tree => Rename(program.GetSemanticModel(tree), suffix)));

    private static SyntaxTree Rename(SemanticModel file, string suffix)
    {
        SyntaxNode root = file.SyntaxTree.GetRoot();
        SyntaxNode renamed = root.ReplaceTokens(
            root.DescendantTokens().Where(token => token.IsKind(SyntaxKind.IdentifierToken) && NamesOwnType(token, file)),
            (token, _) => SyntaxFactory.Identifier(token.LeadingTrivia, token.Text + suffix, token.TrailingTrivia));
        return CSharpSyntaxTree.ParseText(
            renamed.ToFullString(), (CSharpParseOptions)file.SyntaxTree.Options, file.SyntaxTree.FilePath, Encoding.UTF8);
    }

    private static bool NamesOwnType(SyntaxToken token, SemanticModel file) => token.Parent switch
    {
        BaseTypeDeclarationSyntax or ConstructorDeclarationSyntax => true,
        SimpleNameSyntax { IsVar: false } name =>
            file.GetSymbolInfo(name).Symbol is INamedTypeSymbol { DeclaringSyntaxReferences: [_, ..] },
        _ => false,
    };
}
