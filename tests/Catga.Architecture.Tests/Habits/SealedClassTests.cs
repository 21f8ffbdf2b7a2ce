using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Habits;

public sealed class SealedClassTests
{
    [Fact]
    public void Every_class_is_sealed_unless_it_is_a_base_class() =>
        RuleAssert.Holds(SealedClassRule.Check([.. RepositoryFiles.Source]));

    [Theory]
    [InlineData("public class Open;")]
    [InlineData("internal record Open(int Number);")]
    public void A_class_that_is_not_sealed_is_reported(string code) =>
        RuleAssert.IsBrokenAt(SealedClassRule.Check([new SourceFile("src/Catga/Open.cs", code)]), "src/Catga/Open.cs:1");

    [Theory]
    [InlineData("public sealed class Closed;")]
    [InlineData("public abstract record Closed;")]
    [InlineData("internal static class Closed;")]
    [InlineData("internal sealed partial class Closed; partial class Closed;")]
    [InlineData("internal struct Closed;")]
    [InlineData("public class Base { protected virtual void Go() { } }")]
    [InlineData("public class Base; public sealed class Derived : Base;")]
    public void Sealed_static_and_abstract_classes_are_not_reported(string code) =>
        RuleAssert.Holds(SealedClassRule.Check([new SourceFile("src/Catga/Closed.cs", code)]));
}
