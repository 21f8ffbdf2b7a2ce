using Catga.Cluster.Tests.Analyzers;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Cluster.Tests.Documentation;

/// <summary>Every sample of the cluster guide compiles alone. Errors count, warnings do not.</summary>
public sealed class GuideSampleCompilationTests
{
    private static readonly CSharpParseOptions Parsing = new(LanguageVersion.Preview);

    public static TheoryData<GuideSample> Samples => [.. ClusterGuideReader.Samples];

    [Fact]
    public void The_guide_has_samples() => Assert.NotEmpty(ClusterGuideReader.Samples);

    [Theory]
    [MemberData(nameof(Samples), DisableDiscoveryEnumeration = true)]
    public void A_sample_compiles_alone(GuideSample sample)
    {
        Diagnostic[] errors =
        [
            .. Compile(sample).GetDiagnostics(TestContext.Current.CancellationToken)
                .Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error),
        ];

        Assert.True(errors.Length == 0, $"{sample}:\n{string.Join('\n', errors.Select(error => error.ToString()))}");
    }

    internal static CSharpCompilation Compile(GuideSample sample)
    {
        SyntaxTree program = StatementsFirst(CSharpSyntaxTree.ParseText(sample.Code, Parsing));
        bool isProgram = program.GetCompilationUnitRoot().Members.Any(member => member is GlobalStatementSyntax);
        return CSharpCompilation.Create(
            "Sample",
            [
                program,
                .. GuideStubs.All.Select(source => CSharpSyntaxTree.ParseText(source, Parsing)),
            ],
            ClusterAnalyzerRunner.References,
            new CSharpCompilationOptions(
                isProgram ? OutputKind.ConsoleApplication : OutputKind.DynamicallyLinkedLibrary,
                nullableContextOptions: NullableContextOptions.Enable));
    }

    // The guide shows a line of Program.cs below the class that it registers. In one file, statements come first.
    private static SyntaxTree StatementsFirst(SyntaxTree sample)
    {
        CompilationUnitSyntax unit = sample.GetCompilationUnitRoot();
        CompilationUnitSyntax sorted =
            unit.WithMembers(SyntaxFactory.List(unit.Members.OrderBy(member => member is not GlobalStatementSyntax)));
        return CSharpSyntaxTree.ParseText(sorted.ToFullString(), Parsing);
    }
}
