using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Files;

public sealed class LineAndMethodLengthTests
{
    [Fact]
    public void No_line_is_longer_than_120_columns() =>
        RuleAssert.Holds(LineAndMethodLengthRule.CheckLines(RepositoryFiles.CodeIn("src", "examples", "benchmarks")));

    [Fact]
    public void No_method_is_longer_than_60_lines() => RuleAssert.Holds(LineAndMethodLengthRule.CheckMethods(RepositoryFiles.Source));

    [Theory]
    [InlineData(120, true)]
    [InlineData(121, false)]
    public void A_line_with_121_columns_is_reported(int columns, bool isRight)
    {
        SourceFile file = new("src/Catga/Wide.cs", "// narrow\n" + new string('/', columns) + "\n");

        RuleAssert.IsBrokenAt(LineAndMethodLengthRule.CheckLines([file]), isRight ? [] : ["src/Catga/Wide.cs:2"]);
    }

    [Theory]
    [InlineData(60, true)]
    [InlineData(61, false)]
    public void A_method_with_61_lines_is_reported(int lines, bool isRight)
    {
        string body = string.Concat(Enumerable.Repeat("\n", lines - 1));
        SourceFile file = new("src/Catga/Deep.cs", $"class Deep {{ void Go() {{{body}}} }}");

        RuleAssert.IsBrokenAt(LineAndMethodLengthRule.CheckMethods([file]), isRight ? [] : ["src/Catga/Deep.cs:1"]);
    }
}
