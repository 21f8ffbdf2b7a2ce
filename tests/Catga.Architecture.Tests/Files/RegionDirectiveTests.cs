using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Files;

public sealed class RegionDirectiveTests
{
    [Fact]
    public void There_are_no_regions() => RuleAssert.Holds(RegionDirectiveRule.Check(RepositoryFiles.Code));

    [Fact]
    public void A_region_is_reported()
    {
        SourceFile file = new("src/Catga/Folded.cs", "\n#region Locks\nclass Folded;\n#endregion\n");

        RuleAssert.IsBrokenAt(RegionDirectiveRule.Check([file]), "src/Catga/Folded.cs:3");
    }

    [Fact]
    public void A_region_in_a_string_is_ignored()
    {
        SourceFile file = new("src/Catga/Quoted.cs", "class Quoted { string text = \"\"\"\n#region\n\"\"\"; }");

        RuleAssert.Holds(RegionDirectiveRule.Check([file]));
    }
}
