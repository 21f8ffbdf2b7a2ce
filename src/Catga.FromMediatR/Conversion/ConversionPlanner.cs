namespace Catga.FromMediatR.Conversion;

/// <summary>Walks through a file from the outside in, and hands each node to its conversion.</summary>
internal static class ConversionPlanner
{
    internal static FileConversion Plan(SemanticModel model, ProjectFacts project, CancellationToken cancellationToken)
    {
        FileConversion file = new(model, project);
        var root = (CompilationUnitSyntax)model.SyntaxTree.GetRoot(cancellationToken);
        foreach (SyntaxNode node in root.DescendantNodes(
            each => !file.ConvertedNodes.Contains(each), descendIntoTrivia: true))
        {
            switch (node)
            {
                case var _ when file.ConvertedNodes.Contains(node):
                    break;
                case TypeDeclarationSyntax type:
                    TypeDeclarationConverter.Convert(file, type);
                    break;
                case MethodDeclarationSyntax method:
                    HandleMethodConverter.Convert(file, method);
                    break;
                case InvocationExpressionSyntax call when file.SymbolOf(call) is IMethodSymbol method:
                    ServiceRegistrationConverter.Convert(file, call, method);
                    CallConverter.Check(file, call, method);
                    CallConverter.Convert(file, call, method);
                    break;
                case BaseObjectCreationExpressionSyntax creation when file.SymbolOf(creation) is IMethodSymbol method:
                    ServiceRegistrationConverter.CheckUnknownService(file, creation, method);
                    if (MockDefaultWriter.IsMock(method.ContainingType))
                        MockDefaultWriter.ConvertCreation(file, creation);
                    break;
                case BranchingDirectiveTriviaSyntax { BranchTaken: false } branch:
                    RemainingTypeNameConverter.CheckExcludedCode(file, branch);
                    break;
                case SimpleNameSyntax name:
                    RemainingTypeNameConverter.Convert(file, name);
                    break;
            }
        }

        MockDefaultWriter.Write(file);
        Imports.Convert(file, root);
        if (model.SyntaxTree == project.LifetimeFile)
            TransientLifetimeWriter.Add(file, root);
        return file;
    }
}
