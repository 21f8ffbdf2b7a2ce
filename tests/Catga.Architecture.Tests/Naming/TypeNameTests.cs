using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Naming;

public sealed class TypeNameTests
{
    [Fact]
    public void No_type_has_a_word_without_meaning_in_its_name() => Rule.Holds(TypeNameRule.Check(Repository.Code));

    [Theory]
    [InlineData("class LockManager;")]
    [InlineData("interface IOrderData;")]
    [InlineData("record struct HelperOfOrders;")]
    [InlineData("enum InfoKind;")]
    [InlineData("delegate void MediatorImpl();")]
    [InlineData("class Outer { class DateUtils; }")]
    public void A_word_without_meaning_is_found(string code) =>
        Rule.IsBrokenAt(TypeNameRule.Check([new SourceFile("src/Catga/Named.cs", code)]), "src/Catga/Named.cs:1");

    [Theory]
    [InlineData("class Metadata;")]
    [InlineData("class LockTable { string Info; }")]
    [InlineData("class Implicit;")]
    public void Similar_words_are_fine(string code) =>
        Rule.Holds(TypeNameRule.Check([new SourceFile("src/Catga/Named.cs", code)]));
}
