using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.SourceGen.Tests.Diagnostics;

/// <summary>Analyzes a source. Diagnostics must be reported exactly where the source contains <c>[|…|]</c>.</summary>
internal sealed class AnalyzerVerifier<TAnalyzer>
    where TAnalyzer : DiagnosticAnalyzer, new()
{
    /// <summary>The projects that the analyzed one references.</summary>
    internal IReadOnlyList<MetadataReference> References { get; init; } = [];

    /// <summary>Project properties (<c>build_property.…</c>) and <c>.editorconfig</c> lines.</summary>
    internal IReadOnlyDictionary<string, string> Options { get; init; } = new Dictionary<string, string>();

    /// <summary>True when the compiler itself also reports an error in the source.</summary>
    internal bool DoesNotCompile { get; init; }

    internal static Task ExpectAsync(string source, params string[] messages) =>
        new AnalyzerVerifier<TAnalyzer>().RunAsync(source, messages);

    internal async Task RunAsync(string source, params string[] messages)
    {
        DiagnosticMarkupSource marked = DiagnosticMarkupSource.From(source);
        CSharpCompilation compilation = TestCompilation.Of("Shop", marked.Code, References);
        Assert.Equal(DoesNotCompile, TestCompilation.ErrorsOf(compilation).Any());

        IReadOnlyList<Diagnostic> reported = await DiagnosticsOf(compilation, Options);

        Assert.Equal(source, DiagnosticMarkupSource.Mark(marked.Code, reported.Select(each => each.Location.SourceSpan)));
        if (messages.Length > 0)
            Assert.Equal(messages, reported.Select(each => each.GetMessage(CultureInfo.InvariantCulture)));
    }

    /// <summary>Gets the severity of the only diagnostic of a compilation.</summary>
    internal static async Task<DiagnosticSeverity> SeverityOfAsync(Compilation compilation, bool isTestProject) => Assert.Single(
        await DiagnosticsOf(compilation, new Dictionary<string, string> { ["build_property.IsTestProject"] = $"{isTestProject}" })).Severity;

    /// <summary>Gets the diagnostics of a compilation, ordered by location.</summary>
    internal static async Task<IReadOnlyList<Diagnostic>> DiagnosticsOf(
        Compilation compilation, IReadOnlyDictionary<string, string> options)
    {
        IEnumerable<Diagnostic> diagnostics = await compilation
            .WithAnalyzers([new TAnalyzer()], new AnalyzerOptions([], new TestAnalyzerConfigOptions(options)))
            .GetAnalyzerDiagnosticsAsync(TestContext.Current.CancellationToken);
        return
        [
            .. diagnostics
                .OrderBy(each => each.Location.SourceSpan.Start)
                .ThenBy(each => each.GetMessage(CultureInfo.InvariantCulture), StringComparer.Ordinal),
        ];
    }
}
