using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Logs;

/// <summary>Users filter their logs by category, so the type in an <c>ILogger&lt;T&gt;</c> keeps its full name.</summary>
public sealed class LogCategoryTests
{
    [Fact]
    public void Each_released_category_is_still_in_use()
    {
        string[] released = RepositoryFiles.Read("tests/Catga.Architecture.Tests/Logs/Categories.txt")
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

        Assert.Contains("Catga.Jobs.Running.Scheduler", released);
        Assert.Empty(released.Except(FindCategories([.. RepositoryFiles.Source, .. RepositoryFiles.LogCategories]), StringComparer.Ordinal));
    }

    [Fact]
    public void A_type_that_moves_changes_its_category()
    {
        SourceFile moved = new("src/Catga/New/Relay.cs", "namespace Catga.New; class Relay(ILogger<Relay> logger);");

        Assert.Equal(["Catga.New.Relay"], FindCategories([moved]));
    }

    [Theory]
    [InlineData("Old.Relay", "Catga.Old.Relay")]
    [InlineData("Relay", "Catga.New.Relay")]
    public void A_released_category_stays_only_if_the_logger_refers_to_it(string argument, string category)
    {
        SourceFile released = new("src/Catga/LogCategories.cs", "namespace Catga.Old { class Relay; }");
        SourceFile moved = new("src/Catga/New/Relay.cs", $"namespace Catga.New; class Relay(ILogger<{argument}> logger);");

        Assert.Equal([category], FindCategories([released, moved]));
    }

    private static IEnumerable<string> FindCategories(SourceFile[] files)
    {
        HashSet<string> named =
        [
            .. from file in files
               from logger in file.Root.DescendantNodes().OfType<GenericNameSyntax>()
               where logger.Identifier.ValueText is "ILogger" or "WorkLogger"
               select logger.TypeArgumentList.Arguments[0].ToString().Split('<')[0],
        ];
        (string Name, string Project, bool IsReleasedName)[] types =
        [
            .. from file in files
               from space in file.Root.ChildNodes().OfType<BaseNamespaceDeclarationSyntax>()
               from type in space.Members.OfType<TypeDeclarationSyntax>()
               select ($"{space.Name}.{type.Identifier.ValueText}", file.Project, file.Name == "LogCategories"),
        ];

        // If a project has two types with the name, the compiler finds the class, not its released name.
        return
            from name in named
            from project in types.Where(type => type.Name.EndsWith($".{name}", StringComparison.Ordinal))
                .GroupBy(type => type.Project, StringComparer.Ordinal)
            select project.MinBy(type => type.IsReleasedName).Name;
    }
}
