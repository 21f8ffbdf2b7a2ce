using Catga.Cluster.Tests.Documentation;
using Catga.SourceGen.Tests.Documentation;
using Microsoft.CodeAnalysis;

namespace Catga.Cluster.Tests.Analyzers;

public sealed class DiagnosticDocumentationTests
{
    private static readonly string Pages = Path.Combine(ClusterGuideReader.Root, "docs", "diagnostics");

    public static TheoryData<string> Ids => [.. ClusterAnalyzerRunner.Rules.Select(rule => rule.Id)];

    [Fact]
    public void Every_id_from_101_is_used_once_and_without_gaps() => Assert.Equal(
        Enumerable.Range(101, ClusterAnalyzerRunner.Rules.Count()).Select(number => $"CATGA{number}"),
        ClusterAnalyzerRunner.Rules.Select(rule => rule.Id));

    [Theory, MemberData(nameof(Ids))]
    public void Every_diagnostic_has_a_page_and_is_listed_in_the_index_and_in_the_release_notes(string id)
    {
        DiagnosticDescriptor rule = ClusterAnalyzerRunner.Rules.Single(each => each.Id == id);

        string[] lines = File.ReadAllLines(Path.Combine(Pages, id + ".md"));

        Assert.Matches($@"^https://[^ ]+/blob/main/docs/diagnostics/{id}\.md$", rule.HelpLinkUri);
        Assert.Equal($"# {id}: {rule.Title}", lines[0].Replace("`", ""), ignoreCase: true);
        Assert.StartsWith($"Severity: {rule.DefaultSeverity}.", lines[2], StringComparison.OrdinalIgnoreCase);
        Assert.Equal(
            ["## Cause", "## Example", "## Correction"],
            lines.Where(line => line.StartsWith("## ", StringComparison.Ordinal)));
        Assert.Contains(
            $"| [{id}]({id}.md) | {rule.DefaultSeverity} | {rule.Title} |",
            File.ReadAllText(Path.Combine(Pages, "README.md")).Replace("`", ""));
        Assert.Contains(
            $"{id} | {rule.Category} | {rule.DefaultSeverity} | {rule.Title}",
            Directory.GetFiles(Path.Combine(ClusterGuideReader.Root, "src", "Catga.Cluster.Analyzers"), "AnalyzerReleases.*.md")
                .SelectMany(File.ReadLines).ToArray());
    }

    [Theory, MemberData(nameof(Ids))]
    public async Task The_example_on_each_page_triggers_the_diagnostic_and_its_fix_does_not(string id)
    {
        string[] parts = File.ReadAllText(Path.Combine(Pages, id + ".md")).Split("```csharp\n");
        Assert.Equal(3, parts.Length);

        string example = parts[1].Split("```")[0];
        string corrected = CodeSampleCorrectionMerger.Of(example, parts[2].Split("```")[0]);

        Assert.StartsWith(id, Assert.Single(await ClusterAnalyzerRunner.SayAboutAsync(example)));
        Assert.Empty(await ClusterAnalyzerRunner.SayAboutAsync(corrected));
    }
}
