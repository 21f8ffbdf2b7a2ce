using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Projects;

public sealed class NpgsqlDependencyIsolationTests
{
    // A method that names a type of a missing assembly fails when it is compiled, even if it never reaches that line.
    [Fact]
    public void Only_the_PostgreSQL_dialect_uses_Npgsql() => RuleAssert.Holds(
        from file in RepositoryFiles.Source
        where file.Name is not ("PostgresDialect" or "NpgsqlPipeline")
        from name in file.Root.DescendantNodes().OfType<IdentifierNameSyntax>()
        where name.Identifier.Text.StartsWith("Npgsql", StringComparison.Ordinal)
        select file.Wrong(name, "Applications with another database do not have Npgsql.", "Move this to PostgresDialect."));
}
