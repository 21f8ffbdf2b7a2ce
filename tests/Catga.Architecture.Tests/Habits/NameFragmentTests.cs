using System.Text.RegularExpressions;
using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Habits;

/// <summary>Renaming a class must not change what Catga does with it, so no code searches in the name of a type.</summary>
public sealed partial class NameFragmentTests
{
    private static readonly string[] Exempt =
    [
        // These names are not those of the application's types, but of assemblies, methods, annotations and records.
        "ForgottenCallAnalyzer", "AssemblyScanComparison", "MediatRSymbols", "TransactionUsageCheck",
        "CoordinationRecordExtensions", "QueuePause",

        // The compiler or the converter has chosen these names.
        "BackingFieldAccessor", "HandlerList",

        // A name leads to a question here: Catga refuses, and asks what the application means.
        "ResultType", "KeyCopyGuard",
    ];

    [Fact]
    public void No_code_decides_by_a_fragment_of_a_name() =>
        RuleAssert.Holds(Check(RepositoryFiles.Source.Where(file => !Exempt.Contains(file.Name, StringComparer.Ordinal))));

    [Fact]
    public void Each_exempt_file_has_one_such_decision_at_least() =>
        Assert.All(Exempt, name => Assert.NotEmpty(Check(RepositoryFiles.Source.Where(file => file.Name == name))));

    [Theory]
    [InlineData("part.Type.Name.Contains(\"Valid\")")]
    [InlineData("type.FullName?.EndsWith(\"Cache\")")]
    [InlineData("type.Namespace?.Split('.')[0] is \"Microsoft\"")]
    public void A_search_in_a_name_is_reported(string code) =>
        RuleAssert.IsBrokenAt(Check([new SourceFile("src/Catga/Guess.cs", code)]), "src/Catga/Guess.cs:1");

    private static IEnumerable<RuleViolation> Check(IEnumerable<SourceFile> files) =>
        from file in files
        from search in Search().Matches(file.Text)
        select file.Wrong(file.Text.AsSpan(0, search.Index).Count('\n') + 1, $"'{search}'", "Compare types, or use an attribute or an interface");

    [GeneratedRegex(
        @"\.(Name|FullName|Namespace)[!?]?(\.Split\([^)]*\)\[0\])?\s*\.(Contains|StartsWith|EndsWith|IndexOf)\(|\.Namespace[!?]?\.Split\(",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Search();
}
