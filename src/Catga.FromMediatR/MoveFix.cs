using System.Collections.Immutable;
using System.Composition;
using Catga.FromMediatR.Converting;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;

namespace Catga.FromMediatR;

/// <summary>Moves a file, a project or a solution from MediatR to Catga.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp)]
[Shared]
internal sealed class MoveFix : CodeFixProvider
{
    private const string Title = "Move from MediatR to Catga";

    public override ImmutableArray<string> FixableDiagnosticIds { get; } = [MoveAnalyzer.Movable];

    public override FixAllProvider GetFixAllProvider() => new AllAtOnce();

    public override Task RegisterCodeFixesAsync(CodeFixContext context)
    {
        context.RegisterCodeFix(Move(context.Document.Project.Solution, [context.Document]), context.Diagnostics);
        return Task.CompletedTask;
    }

    private static CodeAction Move(Solution solution, IEnumerable<Document> documents) =>
        CodeAction.Create(Title, token => MoveAsync(solution, documents, token), Title);

    // Each file is read as it was before, because a half-moved solution does not compile.
    private static async Task<Solution> MoveAsync(
        Solution solution, IEnumerable<Document> documents, CancellationToken cancellationToken)
    {
        foreach (IGrouping<Project, Document> project in documents.GroupBy(document => document.Project))
        {
            Compilation? compilation = await project.Key.GetCompilationAsync(cancellationToken).ConfigureAwait(false);
            if (compilation is null || ProjectFacts.From(compilation) is not { } facts)
                continue;

            foreach (Document document in project)
            {
                SemanticModel? model = await document.GetSemanticModelAsync(cancellationToken).ConfigureAwait(false);
                if (model is null || ProjectFacts.IsOfBuild(model.SyntaxTree))
                    continue;

                FileMove move = MovePlanner.Plan(model, facts, cancellationToken);
                if (move.Edits.ToChanges() is [_, ..] changes)
                    solution = solution.WithDocumentText(document.Id, move.Text.WithChanges(changes));
            }
        }

        return solution;
    }

    private sealed class AllAtOnce : FixAllProvider
    {
        public override Task<CodeAction?> GetFixAsync(FixAllContext context) => Task.FromResult<CodeAction?>(Move(
            context.Solution,
            context.Scope switch
            {
                FixAllScope.Document => [context.Document!],
                FixAllScope.Project => context.Project.Documents,
                _ => context.Solution.Projects.Where(project => project.Language == LanguageNames.CSharp)
                    .SelectMany(project => project.Documents),
            }));
    }
}
