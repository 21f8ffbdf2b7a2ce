using System.IO.Enumeration;
using System.Text.RegularExpressions;
using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Projects;

/// <summary>The test runner ignores a filter that matches nothing, so a wrong one in the script would go unnoticed.</summary>
public sealed class DatabaseTestScriptFilterTests
{
    private static readonly string Script =
        RepositoryFiles.Read("eng/tools/server-runs.sh").ReplaceLineEndings("\n").Replace("\\\n", "", StringComparison.Ordinal);

    private static readonly Filter[] Filters =
    [
        .. from run in Find(@"run_project (\w+) (\S+)(.*)", Script + ExpandContracts())
           from option in Find("""-class ['"](.+?)['"]""", run[3].Value)
           select new Filter(run[1].Value, run[2].Value, option[1].Value),
    ];

    [Fact]
    public void Each_filter_matches_an_existing_class()
    {
        Filter[] wrong =
        [
            .. Filters.Where(filter =>
                !FindClasses(filter.Pattern.Trim('*', '.')).Any(found => filter.Selects(found.File, found.Class))),
        ];

        Assert.Equal(
            ["mysql", "oracle", "postgresql", "rabbitmq", "sqlserver"],
            Filters.Select(filter => filter.Phase).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal));
        Assert.Empty(wrong);
    }

    [Fact]
    public void The_run_on_SQL_Server_includes_each_class_that_has_tests_for_it()
    {
        string[] omitted =
        [
            .. from found in FindClasses("SqlServer")
               where HasTestsForSqlServer(found.Class)
                   && !Filters.Any(filter => filter.Phase is "sqlserver" && filter.Selects(found.File, found.Class))
               select $"{found.Class.Identifier.ValueText} in {found.File.Project}",
        ];

        Assert.Empty(omitted);
    }

    [Fact]
    public void The_script_builds_each_project_that_it_runs()
    {
        string[] built = Find(@"build_projects Catga\.\{(.+)\}\.Tests", Script).Single()[1].Value.Split(',');

        Assert.Equal(
            Filters.Select(filter => filter.Project).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal),
            built.Select(name => $"Catga.{name}.Tests").Order(StringComparer.Ordinal));
    }

    // A class has such tests through its name, the arguments of its contract, or a row of a theory.
    private static bool HasTestsForSqlServer(ClassDeclarationSyntax type) =>
        $"{type.Identifier} {type.BaseList} {string.Join(' ', type.DescendantNodes().OfType<AttributeSyntax>())}"
            .Contains("SqlServer", StringComparison.Ordinal);

    /// <summary>Finds the public classes of the test projects, in the files that contain a word.</summary>
    private static IEnumerable<(SourceFile File, ClassDeclarationSyntax Class)> FindClasses(string word) =>
        from file in RepositoryFiles.CodeIn("tests")
        where file.Project.EndsWith(".Tests", StringComparison.Ordinal) && file.Text.Contains(word, StringComparison.Ordinal)
        from type in file.Root.DescendantNodes(node => node is not TypeDeclarationSyntax).OfType<ClassDeclarationSyntax>()
        where type.Modifiers.Any(SyntaxKind.PublicKeyword)
        select (file, type);

    /// <summary>Repeats the body of the function run_contracts for each call, with the arguments of that call.</summary>
    private static string ExpandContracts()
    {
        string body = Find(@"(?s)run_contracts\(\) \{(.*?\n)\}", Script).Single()[1].Value;
        return string.Concat(Find(@"run_contracts (\w+) (\w+)(.*)", Script).Select(call => body
            .Replace("\"$phase\"", call[1].Value, StringComparison.Ordinal)
            .Replace("${kind}", call[2].Value, StringComparison.Ordinal)
            .Replace("$kind", call[2].Value, StringComparison.Ordinal)
            .Replace("\"$@\"", call[3].Value, StringComparison.Ordinal)));
    }

    private static IEnumerable<GroupCollection> Find(string pattern, string text) =>
        Regex.Matches(text, pattern, RegexOptions.None, TimeSpan.FromMinutes(1)).Select(match => match.Groups);

    private sealed record Filter(string Phase, string Project, string Pattern)
    {
        internal bool Selects(SourceFile file, ClassDeclarationSyntax type) =>
            string.Equals(file.Project, Project, StringComparison.Ordinal)
            && !type.Modifiers.Any(SyntaxKind.AbstractKeyword)
            && FileSystemName.MatchesSimpleExpression(Pattern, $"{Project}.{type.Identifier.ValueText}");
    }
}
