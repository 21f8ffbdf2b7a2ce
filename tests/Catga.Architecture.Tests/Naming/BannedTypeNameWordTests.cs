using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Naming;

public sealed class BannedTypeNameWordTests
{
    [Fact]
    public void No_type_name_contains_a_vague_word() => RuleAssert.Holds(BannedTypeNameWordRule.Check(RepositoryFiles.Code));

    [Fact]
    public void No_internal_type_name_contains_a_retired_word() =>
        RuleAssert.Holds(BannedTypeNameWordRule.CheckRetiredWords(RepositoryFiles.Source));

    [Fact]
    public void A_retired_word_in_a_type_name_is_reported() => RuleAssert.IsBrokenAt(
        BannedTypeNameWordRule.CheckRetiredWords([new SourceFile("src/Catga/Named.cs", "class LockKeeper;")]), "src/Catga/Named.cs:1");

    [Theory]
    [InlineData("class LockManager;")]
    [InlineData("interface IOrderData;")]
    [InlineData("record struct HelperOfOrders;")]
    [InlineData("enum InfoKind;")]
    [InlineData("delegate void MediatorImpl();")]
    [InlineData("class Outer { class DateUtils; }")]
    public void A_vague_word_in_a_type_name_is_reported(string code) =>
        RuleAssert.IsBrokenAt(BannedTypeNameWordRule.Check([new SourceFile("src/Catga/Named.cs", code)]), "src/Catga/Named.cs:1");

    [Theory]
    [InlineData("class Metadata;")]
    [InlineData("class LockTable { string Info; }")]
    [InlineData("class Implicit;")]
    public void Words_that_only_resemble_a_vague_word_are_allowed(string code) =>
        RuleAssert.Holds(BannedTypeNameWordRule.Check([new SourceFile("src/Catga/Named.cs", code)]));
}
