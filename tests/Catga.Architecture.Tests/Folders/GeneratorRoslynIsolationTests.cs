using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Folders;

public sealed class GeneratorRoslynIsolationTests
{
    private static IEnumerable<SourceFile> Generator => RepositoryFiles.Source.Where(file => file.Project == "Catga.SourceGen");

    [Fact]
    public void Only_some_folders_of_the_generator_use_compiler_types() =>
        RuleAssert.Holds(GeneratorRoslynIsolationRule.CheckSymbols(Generator));

    [Fact]
    public void The_generator_does_not_contain_the_word_leader() => RuleAssert.Holds(GeneratorRoslynIsolationRule.CheckLeader(Generator));

    [Theory]
    [InlineData("record HandlerModel(INamedTypeSymbol Handler);")]
    [InlineData("record HandlerModel(EquatableArray<ISymbol> Handlers);")]
    [InlineData("class HandlerModel { Microsoft.CodeAnalysis.Location? _place; }")]
    [InlineData("record HandlerModel(SyntaxNode Node);")]
    [InlineData("record HandlerModel(Compilation Compilation);")]
    [InlineData("class HandlerModel { bool Is(object it) => it is ClassDeclarationSyntax { Arity: 0 }; }")]
    public void A_model_with_a_compiler_type_is_reported(string code)
    {
        SourceFile file = new("src/Catga.SourceGen/Models/HandlerModel.cs", code);

        RuleAssert.IsBrokenAt(GeneratorRoslynIsolationRule.CheckSymbols([file]), file.Path + ":1");
    }

    [Theory]
    [InlineData("Models", "record CallModel(string Location, int Syntax);")]
    [InlineData("Reading", "class HandlerReader { ISymbol? _symbol; }")]
    public void Allowed_uses_of_compiler_types_are_not_reported(string folder, string code) =>
        RuleAssert.Holds(GeneratorRoslynIsolationRule.CheckSymbols([new SourceFile($"src/Catga.SourceGen/{folder}/It.cs", code)]));

    [Fact]
    public void The_word_leader_is_reported()
    {
        SourceFile file = new("src/Catga.SourceGen/Planning/It.cs", "\n// LeaderOnly comes first.\n");

        RuleAssert.IsBrokenAt(GeneratorRoslynIsolationRule.CheckLeader([file]), file.Path + ":2");
    }
}
