using Catga.SourceGen.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA022: a program leaves <c>AddCatga()</c> to projects that do not know all of its handlers.</summary>
/// <remarks>An event handler or a schedule that is not registered causes no error. It never runs.</remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class UnregisteredProjectAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.UnregisteredProject,
        "No AddCatga() call covers a project's handlers",
        "The handler '{0}' in {1} is not registered, because AddCatga() covers only the project that calls it and its "
            + "references. Call AddCatga() in this project.",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "Each project has its own AddCatga(). Calling it in several projects is harmless.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.UnregisteredProject + ".md",
        customTags: [WellKnownDiagnosticTags.CompilationEnd]);

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols) =>
        ForgottenAddCatgaAnalyzer.OnProgramWithoutRegistration(context, (end, build) =>
        {
            // CATGA016 already asks for the same call.
            if (ForgottenAddCatgaAnalyzer.FirstHandler(symbols) is not null)
                return;

            Compilation compilation = symbols.Compilation;
            foreach (IAssemblySymbol project in FindUncovered(compilation).Prepend(compilation.Assembly))
            {
                if (SymbolWalk.TypesOf(project).FirstOrDefault(HandlerReader.IsRegisteredHandler) is { } handler)
                    end.ReportDiagnostic(Diagnostic.Create(Rule, build, handler.Name, project.Name));
            }
        });

    // Without a known caller, the call may be in a project that an earlier release has compiled.
    private static IEnumerable<IAssemblySymbol> FindUncovered(Compilation compilation)
    {
        IAssemblySymbol[] projects = [.. RegisteredHandlers.ReferencingAssemblies(compilation).Where(
            project => project.GetAttributes().Any(each => each.AttributeClass.Is(KnownTypeNames.ModuleAttribute)))];
        HashSet<string> covered = new(StringComparer.Ordinal);
        Stack<IAssemblySymbol> ahead = new(projects.Where(RegistrationCallReader.IsIn));
        while (ahead.Count > 0)
        {
            IAssemblySymbol project = ahead.Pop();
            if (!covered.Add(project.Name))
                continue;
            foreach (IAssemblySymbol reference in project.Modules.SelectMany(each => each.ReferencedAssemblySymbols))
                ahead.Push(reference);
        }

        return covered.Count == 0 ? [] : projects.Where(project => !covered.Contains(project.Name));
    }
}
