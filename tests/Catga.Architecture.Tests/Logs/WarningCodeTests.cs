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
    public void A_template_lists_no_code(string template)
    {
        string folder = $"templates/Catga.Templates/content/{template}";

        Assert.All(
            ["README.md", "My-Service/appsettings.json"],
            file => Assert.DoesNotContain("CATGA", RepositoryFiles.Read($"{folder}/{file}"), StringComparison.Ordinal));
    }

    [Fact]
    public void No_two_warnings_share_a_code() => Assert.Distinct(Codes.Select(each => each.Code), StringComparer.Ordinal);

    [Fact]
    public void Each_code_is_used() => Assert.Empty(
        Codes.ExceptBy(FindInSource(EventWithCode()), each => each.Code, StringComparer.Ordinal)
            .Select(each => each.Name).Except(FindInSource(Use()), StringComparer.Ordinal));

    [Fact]
    public void Each_advice_below_7000_begins_the_message_of_the_event_with_that_id() => Assert.Empty(
        Codes.Where(each => each.Mark != "error" && string.CompareOrdinal(each.Code, "CATGA7000") < 0)
            .Select(each => each.Code).Except(FindInSource(EventWithCode()), StringComparer.Ordinal));

    [Fact]
    public void Each_code_in_the_message_of_an_event_exists() =>
        Assert.Empty(FindInSource(EventWithCode()).Except(Codes.Select(each => each.Code), StringComparer.Ordinal));

    private static string MarkOf(EnumMemberDeclarationSyntax member) => string.Concat(
        from attribute in member.AttributeLists.SelectMany(list => list.Attributes)
        select $"{attribute.Name}" == "Error" ? "error" : "log only");

    private static IEnumerable<string> FindInSource(Regex pattern) =>
        RepositoryFiles.Source.SelectMany(file => pattern.Matches(file.Text)).Select(match => match.Groups["code"].Value);

    [GeneratedRegex(@"^\| (?<code>CATGA\d+)( \*(?<mark>error|log only)\*)? \|", RegexOptions.Multiline | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Row();

    [GeneratedRegex(@"WarningCode\.(?<code>\w+)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Use();

    [GeneratedRegex(@"EventId = (?<id>\d+),[^""]*""(?<code>CATGA\k<id>): ", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex EventWithCode();
}
