using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Logs;

/// <summary>Compares the members of <c>WarningCode</c> with the reference and with the code that logs them.</summary>
public sealed partial class WarningCodeTests
{
    private static readonly (string Name, string Code)[] Codes =
    [
        .. from member in Repository.Source.Single(file => file.Name == "WarningCode").Root.DescendantNodes()
               .OfType<EnumMemberDeclarationSyntax>()
           select (member.Identifier.ValueText, $"CATGA{member.EqualsValue?.Value}"),
    ];

    [Fact]
    public void The_reference_has_exactly_one_row_for_each_code() => Assert.Equal(
        Codes.Select(each => each.Code).Order(StringComparer.Ordinal),
        FindRows().Select(row => row.Code).Order(StringComparer.Ordinal),
        StringComparer.Ordinal);

    [Fact]
    public void The_reference_marks_exactly_the_codes_that_cannot_be_errors() => Assert.Equal(
        Use().Matches(Repository.Source.Single(file => file.Name == "WarningFilter").Root.DescendantNodes()
                .OfType<VariableDeclaratorSyntax>().Single(each => each.Identifier.ValueText == "LogOnly").ToString())
            .Select(use => Codes.Single(each => each.Name == use.Groups["code"].Value).Code).Order(StringComparer.Ordinal),
        FindRows().Where(row => row.IsLogOnly).Select(row => row.Code).Order(StringComparer.Ordinal),
        StringComparer.Ordinal);

    [Theory]
    [InlineData("catga")]
    [InlineData("catga-service")]
    [InlineData("catga-cluster")]
    public void A_template_lists_only_codes_that_can_be_errors_and_that_its_readme_explains(string template)
    {
        string settings = Repository.Read($"templates/Catga.Templates/content/{template}/My-Service/appsettings.json");
        string[] listed = JsonNode.Parse(settings)!["Catga"]!["WarningsAsErrors"].Deserialize<string[]>()!;

        Assert.NotEmpty(listed);
        string readme = Repository.Read($"templates/Catga.Templates/content/{template}/README.md");
        Assert.All(listed, code => Assert.Contains(code, readme, StringComparison.Ordinal));
        Assert.Empty(listed.Except(FindRows().Where(row => !row.IsLogOnly).Select(row => row.Code), StringComparer.Ordinal));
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

    private static IEnumerable<(string Code, bool IsLogOnly)> FindRows() =>
        Row().Matches(Repository.Read("docs/reference/warnings.md"))
            .Select(row => (row.Groups["code"].Value, row.Groups["logOnly"].Success));

    private static IEnumerable<string> FindInSource(Regex pattern) =>
        Repository.Source.SelectMany(file => pattern.Matches(file.Text)).Select(match => match.Groups["code"].Value);

    [GeneratedRegex(@"^\| (?<code>CATGA\d+)(?<logOnly> \*log only\*)?", RegexOptions.Multiline | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Row();

    [GeneratedRegex(@"WarningCode\.(?<code>\w+)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Use();

    [GeneratedRegex(@"EventId = (?<id>\d+),[^""]*""(?<code>CATGA\k<id>): ", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex EventWithCode();
}
