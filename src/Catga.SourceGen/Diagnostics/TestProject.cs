using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.SourceGen.Diagnostics;

/// <summary>Recognizes test projects, whose handlers often are only test doubles.</summary>
internal static class TestProject
{
    internal static bool IsTestProject(AnalyzerOptions options) =>
        options.AnalyzerConfigOptionsProvider.GlobalOptions
            .TryGetValue("build_property.IsTestProject", out string? value)
        && value.Trim().Equals("true", StringComparison.OrdinalIgnoreCase);
}
