using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Documents;

public sealed class BuiltInBehaviorListTests
{
    private const string List = "BuiltInBehaviors";

    [Fact]
    public void The_diagram_shows_every_built_in_behavior_in_the_order_of_the_list()
    {
        string[] listed =
        [
            .. RepositoryFiles.Source.Single(file => file.Name == List).Root.DescendantNodes()
                .OfType<VariableDeclaratorSyntax>().Select(constant => constant.Identifier.ValueText),
        ];
        string diagram = RepositoryFiles.Read("ARCHITECTURE.md").Split("## The path of a command")[1].Split("```")[1];

        Assert.Equal(listed, diagram.Split(' ', '\n').Where(listed.Contains), StringComparer.Ordinal);
    }

    [Fact]
    public void Only_the_list_computes_an_order() => RuleAssert.Holds(
        from file in RepositoryFiles.Source
        where file.Text.Contains("BehaviorOrder.", StringComparison.Ordinal) || file.Text.Contains(List, StringComparison.Ordinal)
        from sum in file.Root.DescendantNodes().OfType<BinaryExpressionSyntax>()
        where sum is { OperatorToken.Text: "+" or "-", Left: MemberAccessExpressionSyntax order } && $"{order.Expression}" is "BehaviorOrder" or List
        select file.Wrong(sum, $"the order {sum}", $"Add a constant to {List}"));
}
