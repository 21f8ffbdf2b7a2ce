using System.Text.RegularExpressions;
using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Logs;

/// <summary>Compares the members of <c>WarningCode</c> with the reference and with the code that logs them.</summary>
public sealed partial class WarningCodeTests
{
    private static readonly (string Name, string Code, string Mark)[] Codes =
    [
        .. from member in RepositoryFiles.Source.Single(file => file.Name == "WarningCode").Root.DescendantNodes()
               .OfType<EnumMemberDeclarationSyntax>()
           select (member.Identifier.ValueText, $"CATGA{member.EqualsValue?.Value}", MarkOf(member)),
    ];

    [Fact]
    public void The_reference_has_one_row_for_each_code_with_the_mark_of_the_table() => Assert.Equal(
        Codes.Select(each => $"{each.Code} {each.Mark}").Order(StringComparer.Ordinal),
        Row().Matches(RepositoryFiles.Read("docs/reference/warnings.md"))
            .Select(row => $"{row.Groups["code"]} {row.Groups["mark"]}").Order(StringComparer.Ordinal),
        StringComparer.Ordinal);

    [Theory]
    [InlineData("catga")]
    [InlineData("catga-service")]
    [InlineData("catga-cluster")]
    public void A_template_has_a_safety_level_and_lists_no_code(string template)
    {
        string folder = $"templates/Catga.Templates/content/{template}";

        Assert.Contains(".WithSafetyLevel(1)", RepositoryFiles.Read($"{folder}/My-Service/Program.cs"), StringComparison.Ordinal);
        Assert.All(
            ["README.md", "My-Service/appsettings.json"],
            file => Assert.DoesNotContain("CATGA", RepositoryFiles.Read($"{folder}/{file}"), StringComparison.Ordinal));
    }

    [Fact]
    public void No_two_warnings_share_a_code() => Assert.Distinct(Codes.Select(each => each.Code), StringComparer.Ordinal);

    [Fact]
    public void Each_code_is_used() =>
        Assert.Empty(Codes.Select(each => each.Name).Except(FindInSource(Use()), StringComparer.Ordinal));

    [Fact]
    public void Each_code_below_7000_begins_the_message_of_the_event_with_that_id() => Assert.Equal(
        Codes.Select(each => each.Code).Where(code => string.CompareOrdinal(code, "CATGA7000") < 0).Order(StringComparer.Ordinal),
        FindInSource(EventWithCode()).Order(StringComparer.Ordinal),
        StringComparer.Ordinal);

    private static string MarkOf(EnumMemberDeclarationSyntax member) => string.Concat(
        from attribute in member.AttributeLists.SelectMany(list => list.Attributes)
        select attribute.ArgumentList is { Arguments: [var level] } ? $"level {level}" : "log only");

    private static IEnumerable<string> FindInSource(Regex pattern) =>
        RepositoryFiles.Source.SelectMany(file => pattern.Matches(file.Text)).Select(match => match.Groups["code"].Value);

    [GeneratedRegex(@"^\| (?<code>CATGA\d+)( \*(error|health)\*,?)?( \*(?<mark>log only|level \d)\*)? \|", RegexOptions.Multiline | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Row();

    [GeneratedRegex(@"WarningCode\.(?<code>\w+)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Use();

    [GeneratedRegex(@"EventId = (?<id>\d+),[^""]*""(?<code>CATGA\k<id>): ", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex EventWithCode();
}
