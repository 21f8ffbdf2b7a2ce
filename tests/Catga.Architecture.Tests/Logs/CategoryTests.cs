using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Logs;

/// <summary>Users filter their logs by category, so the type in an <c>ILogger&lt;T&gt;</c> keeps its full name.</summary>
public sealed class CategoryTests
{
    [Fact]
    public void Each_released_category_is_still_in_use()
    {
        string[] released = Repository.Read("tests/Catga.Architecture.Tests/Logs/Categories.txt")
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

        Assert.Contains("Catga.Jobs.Running.Scheduler", released);
        Assert.Empty(released.Except(FindCategories([.. Repository.Source]), StringComparer.Ordinal));
    }

    [Fact]
    public void A_type_that_moves_changes_its_category()
    {
        SourceFile moved = new("src/Catga/New/Relay.cs", "namespace Catga.New; class Relay(ILogger<Relay> logger);");

        Assert.Equal(["Catga.New.Relay"], FindCategories([moved]));
    }

    private static IEnumerable<string> FindCategories(SourceFile[] files)
    {
        HashSet<string> named =
        [
            .. from file in files
               from logger in file.Root.DescendantNodes().OfType<GenericNameSyntax>()
               where logger.Identifier.ValueText == "ILogger"
               select logger.TypeArgumentList.Arguments[0].ToString().Split('<')[0].Split('.')[^1],
        ];
        return
            from file in files
            from space in file.Root.ChildNodes().OfType<BaseNamespaceDeclarationSyntax>()
            from type in space.Members.OfType<TypeDeclarationSyntax>()
            where named.Contains(type.Identifier.ValueText)
            select $"{space.Name}.{type.Identifier.ValueText}";
    }
}
