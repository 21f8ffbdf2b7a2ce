using System.Composition;
using Catga.SourceGen.Diagnostics;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.CodeFixes;

/// <summary>CATGA003: changes SendAsync to PublishAsync for a notification, and the reverse for a request.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp), Shared]
internal sealed class CallRightMethodFix() : CatgaCodeFix(DiagnosticIds.WrongMethod)
{
    // The type arguments are removed too, because the compiler infers those of the other method.
    protected override (string Title, SyntaxNode Root)? Correct(FixTarget fixTarget) =>
        fixTarget.Node is SimpleNameSyntax wrong
        && fixTarget.Diagnostic.Properties.TryGetValue(DiagnosticProperties.Replacement, out string? right)
            ? ($"Use {right}",
                fixTarget.Root.ReplaceNode(wrong, SyntaxFactory.IdentifierName(right!).WithTriviaFrom(wrong)))
            : null;
}
