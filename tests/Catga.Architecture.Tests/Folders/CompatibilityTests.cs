using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Folders;

/// <summary>
/// Only the folders <c>Compatibility</c> know the version of the defaults. Other code reads named rules, and only a
/// registration names these folders.
/// </summary>
public sealed class CompatibilityTests
{
    [Fact]
    public void The_main_path_knows_neither_the_version_nor_the_older_parts() => Rule.Holds(Check(Repository.Source));

    [Theory]
    [InlineData("using Catga.Jobs.Compatibility;")]
    [InlineData("class It { Compatibility.UnqueuedRuns? _runs; }")]
    [InlineData("class It { bool Is(CatgaOptions options) => options.Defaults == 2; }")]
    public void A_look_behind_the_wall_is_found(string code)
    {
        Rule.IsBrokenAt(Check([new("src/Catga.Jobs/Running/It.cs", code)]), "src/Catga.Jobs/Running/It.cs:1");
        Rule.Holds(Check([new("src/Catga.Jobs/Compatibility/It.cs", code)]));
    }

    [Fact]
    public void A_registration_cannot_ask_for_the_version_either() => Rule.IsBrokenAt(
        Check([new("src/Catga/DependencyInjection/It.cs", "using Catga.Compatibility;\nbool it = chosen.AreNew;")]),
        "src/Catga/DependencyInjection/It.cs:2");

    private static IEnumerable<Violation> Check(IEnumerable<SourceFile> files) =>
        from file in files
        where file.TopFolder != "Compatibility"
        from name in file.Root.DescendantNodes().OfType<IdentifierNameSyntax>()
        where name.Identifier.ValueText is "AreNew" or "AreStrict" or "HasOneCall"
            || (name.Identifier.ValueText is "Compatibility" or "CatgaOptions" && !Registers(file) && !ReadsOtherOptions(file, name))
        select file.Wrong(name, $"it names {name}", "Add a named rule to the defaults of the package");

    // Other options share their class with the version.
    private static bool ReadsOtherOptions(SourceFile file, IdentifierNameSyntax name) =>
        name.Identifier.ValueText == "CatgaOptions" && !file.Text.Contains(".Defaults", StringComparison.Ordinal);

    // The catalog registers the mediator, and the check of the settings reads all classes of options.
    private static bool Registers(SourceFile file) => file.TopFolder == "DependencyInjection"
        || file.Name is "JobRegistrationExtensions" or "RouteCatalog" or "SettingsCheck";
}
