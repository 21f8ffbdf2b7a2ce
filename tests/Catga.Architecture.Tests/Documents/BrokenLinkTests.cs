using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Documents;

public sealed class BrokenLinkTests
{
    [Fact]
    public void Every_link_to_a_file_of_the_repository_has_a_target() =>
        RuleAssert.Holds(BrokenLinkRule.Check(RepositoryFiles.Files(".md"), RepositoryFiles.Exists));

    [Theory]
    [InlineData("See [the glossary](glossary.md).")]
    [InlineData("See [the glossary](../docs/glossary.md#words \"Words\").")]
    [InlineData("![a picture](/docs/picture.png)")]
    [InlineData("[glossary]: glossary.md")]
    [InlineData("<img src=\"picture.png\" alt=\"\">")]
    public void A_link_without_a_target_is_reported(string line) =>
        RuleAssert.IsBrokenAt(BrokenLinkRule.Check([new SourceFile("docs/page.md", "# Page\n" + line)], _ => false), "docs/page.md:2");

    [Theory]
    [InlineData("See [the site](https://example.org/page.md) or [write](mailto:someone@example.org).")]
    [InlineData("See [above](#words).")]
    [InlineData("`[text](target.md)`")]
    [InlineData("```\n[text](target.md)\n```")]
    public void Links_to_other_sites_are_not_checked(string text) =>
        RuleAssert.Holds(BrokenLinkRule.Check([new SourceFile("docs/page.md", text)], _ => false));

    [Theory]
    [InlineData("guides/outbox.md", "docs/guides/outbox.md")]
    [InlineData("./guides/outbox.md", "docs/guides/outbox.md")]
    [InlineData("../src/Catga/Unit.cs#L7", "src/Catga/Unit.cs")]
    [InlineData("/LICENSE", "LICENSE")]
    [InlineData("two%20words.md", "docs/two words.md")]
    public void A_link_is_relative_to_its_page(string target, string path)
    {
        SourceFile page = new("docs/page.md", $"[here]({target})");

        RuleAssert.Holds(BrokenLinkRule.Check([page], path.Equals));
    }

    [Fact]
    public void Every_link_to_a_heading_has_a_target() =>
        RuleAssert.Holds(BrokenLinkRule.CheckHeadings([.. RepositoryFiles.Files(".md")]));

    [Fact]
    public void A_link_to_a_heading_that_does_not_exist_is_reported()
    {
        SourceFile page = new("docs/page.md", "[here](#nothing)\n[there](other.md#a-b-and-c)\n[there](other.md#b)");
        SourceFile other = new("docs/other.md", "# Other\n\n## A `B`, and C\n\n```\n# B\n```");

        RuleAssert.IsBrokenAt(BrokenLinkRule.CheckHeadings([page, other]), "docs/page.md:1", "docs/page.md:3");
    }

    [Fact]
    public void Every_page_that_the_code_refers_to_exists() =>
        RuleAssert.Holds(BrokenLinkRule.CheckNames(RepositoryFiles.Files(".cs", "README.md", ".yml", ".csproj"), RepositoryFiles.Exists));
}
