using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Folders;

/// <summary>A safety level only presets public options, so no other code can behave differently because of it.</summary>
public sealed class SafetyLevelIsolationTests
{
    private static readonly Dictionary<string, string[]> AllowedFiles = new(StringComparer.Ordinal)
    {
        ["SafetyLevel"] = ["DefaultsRegistrationExtensions", "SafetyLevel"],
        ["ErrorFromLevelAttribute"] = ["SafetyLevel"],
        ["WithSafetyLevel"] = [],
    };

    [Fact]
    public void Only_the_code_that_presets_the_options_knows_the_level() => RuleAssert.Holds(Check(RepositoryFiles.Source));

    [Theory]
    [InlineData("class It { int Level => SafetyLevel.Newest; }")]
    [InlineData("class It(ErrorFromLevelAttribute row);")]
    public void Other_code_that_reads_the_level_is_a_violation(string code) =>
        RuleAssert.IsBrokenAt(Check([new("src/Catga/Compatibility/It.cs", code)]), "src/Catga/Compatibility/It.cs:1");

    private static IEnumerable<RuleViolation> Check(IEnumerable<SourceFile> files) =>
        from file in files
        from name in file.Root.DescendantNodes().OfType<IdentifierNameSyntax>()
        where AllowedFiles.GetValueOrDefault(name.Identifier.ValueText)?.Contains(file.Name, StringComparer.Ordinal) == false
        select file.Wrong(name, $"it names {name}", "Read a public option, and let the level preset it");
}
