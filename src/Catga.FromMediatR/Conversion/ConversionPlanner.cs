namespace Catga.FromMediatR.Conversion;

/// <summary>Walks through a file from the outside in, and hands each node to its conversion.</summary>
internal static class ConversionPlanner
{
    internal static FileConversion Plan(SemanticModel model, ProjectFacts project, CancellationToken cancellationToken)
    {
        FileConversion move = new(model, project);
        var root = (CompilationUnitSyntax)model.SyntaxTree.GetRoot(cancellationToken);
        foreach (SyntaxNode node in root.DescendantNodes(each => !move.Done.Contains(each), descendIntoTrivia: true))
        {
            switch (node)
            {
                case var _ when move.Done.Contains(node):
                    break;
                case TypeDeclarationSyntax type:
                    TypeDeclarationConverter.Convert(move, type);
                    break;
                case MethodDeclarationSyntax method:
                    HandleMethodConverter.Convert(move, method);
                    break;
                case InvocationExpressionSyntax call when move.SymbolOf(call) is IMethodSymbol method:
                    ServiceRegistrationConverter.Convert(move, call, method);
                    CallConverter.Check(move, call, method);
                    CallConverter.Convert(move, call, method);
                    break;
                case BaseObjectCreationExpressionSyntax creation when move.SymbolOf(creation) is IMethodSymbol method:
                    ServiceRegistrationConverter.CheckUnknownService(move, creation, method);
                    if (MockDefaultWriter.IsMock(method.ContainingType))
                        MockDefaultWriter.ConvertCreation(move, creation);
                    break;
                case BranchingDirectiveTriviaSyntax { BranchTaken: false } branch:
                    RemainingTypeNameConverter.CheckExcludedCode(move, branch);
                    break;
                case SimpleNameSyntax name:
                    RemainingTypeNameConverter.Convert(move, name);
                    break;
            }
        }

        MockDefaultWriter.Write(move);
        Imports.Convert(move, root);
        if (model.SyntaxTree == project.LifetimeFile)
            TransientLifetimeWriter.Add(move, root);
        return move;
    }
}
