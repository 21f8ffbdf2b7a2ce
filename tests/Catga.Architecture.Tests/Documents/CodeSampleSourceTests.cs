using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Documents;

public sealed class CodeSampleSourceTests
{
    private const string File = "class Shop\n{\n    int Open()\n    {\n        Wait();\n        return 8;\n    }\n}";

    [Fact]
    public void Each_sample_matches_the_file_that_it_quotes() =>
        RuleAssert.Holds(CodeSampleSourceRule.Check(RepositoryFiles.Files(".md"), path => RepositoryFiles.Exists(path) ? RepositoryFiles.Read(path) : null));

    [Theory]
    [InlineData("int Open()\n{\n    Wait();")]
    [InlineData("class Shop\n{\n    // …\n        return 8;\n    }")]
    public void A_sample_can_leave_lines_out(string code) => RuleAssert.Holds(Check(code));

    [Theory]
    [InlineData("int Open()\n{\n    return 8;")]
    [InlineData("return 8;\n// …\nWait();")]
    [InlineData("int Close()")]
    public void A_sample_with_other_code_is_reported(string code) => RuleAssert.IsBrokenAt(Check(code), "docs/page.md:2");

    private static IEnumerable<RuleViolation> Check(string code) =>
        CodeSampleSourceRule.Check([new("docs/page.md", $"<!-- from: shop.cs -->\n```cs\n{code}\n```")], _ => File);
}
