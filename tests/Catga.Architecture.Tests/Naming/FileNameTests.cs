using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Naming;

public sealed class FileNameTests
{
    [Fact]
    public void Every_file_has_the_name_of_its_type() => RuleAssert.Holds(FileNameRule.Check(RepositoryFiles.Source));

    [Theory]
    [InlineData("LockTable.cs", "class LockTable;")]
    [InlineData("LockTable.Granting.cs", "partial class LockTable { class Grant; }")]
    [InlineData("LockOfT.cs", "struct Lock<T>;")]
    [InlineData("Lock.cs", "namespace Catga; record Lock<T>;")]
    [InlineData("Usings.cs", "global using System;")]
    public void Correct_file_names_are_not_reported(string file, string code) =>
        RuleAssert.Holds(FileNameRule.Check([new SourceFile("src/Catga/" + file, code)]));

    [Theory]
    [InlineData("Cluster.cs", "class LockTable;")]
    [InlineData("Cluster.cs", "namespace Catga { delegate void Go(); class Cluster; }")]
    [InlineData("Cluster.cs", "class LockTable { class Cluster; }")]
    public void A_file_with_another_name_is_reported(string file, string code) =>
        RuleAssert.IsBrokenAt(FileNameRule.Check([new SourceFile("src/Catga/" + file, code)]), "src/Catga/" + file);
}
