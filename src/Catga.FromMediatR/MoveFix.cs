using System.Collections.Immutable;
using System.Composition;
using Catga.FromMediatR.Conversion;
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

    private static CodeAction Move(Solution solution, IEnumerable<TextDocument> documents) =>
        CodeAction.Create(Title, token => MoveAsync(solution, documents, token), Title);

    // Each file is read as it was before, because a half-moved solution does not compile.
    private static async Task<Solution> MoveAsync(
        Solution solution, IEnumerable<TextDocument> documents, CancellationToken cancellationToken)
    {
        Dictionary<ProjectId, Compilation> projects = [];
        foreach (Project project in solution.Projects)
        {
            if (await project.GetCompilationAsync(cancellationToken).ConfigureAwait(false) is CSharpCompilation found)
                projects[project.Id] = found;
        }

        SolutionFacts all = new(projects.Values, isComplete: true);
        foreach (IGrouping<ProjectId, TextDocument> project in documents.GroupBy(document => document.Project.Id))
        {
            if (!projects.TryGetValue(project.Key, out Compilation? compilation))
                continue;

            ILookup<string?, SyntaxTree> files = compilation.SyntaxTrees.ToLookup<SyntaxTree, string?>(
                file => RazorFileConverter.SourceOf(file) ?? (ProjectFacts.IsOfBuild(file) ? "" : file.FilePath),
                StringComparer.Ordinal);
            if (ProjectFacts.From(compilation, all, project.SelectMany(each => files[each.FilePath])) is not { } facts)
                continue;

            foreach (TextDocument document in project)
            {
                FileConversion[] parts =
                [
                    .. from file in files[document.FilePath]
                       select ConversionPlanner.Plan(compilation.GetSemanticModel(file), facts, cancellationToken),
                ];
                if (parts.Length > 0)
                    solution = await ApplyAsync(solution, document, parts, cancellationToken).ConfigureAwait(false);
            }
        }

        return solution;
    }

    private static async Task<Solution> ApplyAsync(
        Solution solution, TextDocument document, FileConversion[] parts, CancellationToken cancellationToken)
    {
        SourceText before = await document.GetTextAsync(cancellationToken).ConfigureAwait(false);
        SourceText after = document is Document
            ? before.WithChanges(parts[0].Edits.ToChanges())
            : RazorFileConverter.Convert(parts, before);
        return after.ContentEquals(before) ? solution
            : document is Document ? solution.WithDocumentText(document.Id, after)
            : solution.WithAdditionalDocumentText(document.Id, after);
    }

    private static IEnumerable<TextDocument> FilesOf(Project project) =>
        project.AdditionalDocuments.Concat(project.Documents);

    private sealed class AllAtOnce : FixAllProvider
    {
        public override Task<CodeAction?> GetFixAsync(FixAllContext context) => Task.FromResult<CodeAction?>(Move(
            context.Solution,
            context.Scope switch
            {
                FixAllScope.Document => [context.Document!],
                FixAllScope.Project => FilesOf(context.Project),
                _ => context.Solution.Projects.SelectMany(FilesOf),
            }));
    }
}
