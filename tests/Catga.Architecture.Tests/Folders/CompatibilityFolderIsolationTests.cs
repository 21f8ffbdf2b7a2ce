using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Folders;

/// <summary>
/// Only the <c>Compatibility</c> folders read the version of the defaults. Other code reads named rules, and only
/// registration code refers to these folders.
/// </summary>
public sealed class CompatibilityFolderIsolationTests
{
    [Fact]
    public void Code_outside_the_Compatibility_folders_uses_neither_them_nor_the_defaults_version() => RuleAssert.Holds(Check(RepositoryFiles.Source));

    [Theory]
    [InlineData("using Catga.Jobs.Compatibility;")]
    [InlineData("class It { Compatibility.UnqueuedRuns? _runs; }")]
    [InlineData("class It { bool Is(CatgaOptions options) => options.Defaults == 2; }")]
    public void A_use_of_compatibility_code_outside_its_folder_is_reported(string code)
    {
        RuleAssert.IsBrokenAt(Check([new("src/Catga.Jobs/Execution/It.cs", code)]), "src/Catga.Jobs/Execution/It.cs:1");
        RuleAssert.Holds(Check([new("src/Catga.Jobs/Compatibility/It.cs", code)]));
    }

    [Fact]
    public void Registration_code_cannot_read_the_defaults_version() => RuleAssert.IsBrokenAt(
        Check([new("src/Catga/DependencyInjection/It.cs", "using Catga.Compatibility;\nbool it = chosen.AreNew;")]),
        "src/Catga/DependencyInjection/It.cs:2");

    private static IEnumerable<RuleViolation> Check(IEnumerable<SourceFile> files) =>
        from file in files
        where file.TopFolder != "Compatibility"
        from name in file.Root.DescendantNodes().OfType<IdentifierNameSyntax>()
        where name.Identifier.ValueText is "AreNew" or "AreStrict" or "HasOneCall"
            || (name.Identifier.ValueText is "Compatibility" or "CatgaOptions" && !Registers(file) && !ReadsOtherOptions(file, name))
        select file.Wrong(name, $"it names {name}", "Add a named rule to the defaults of the package");

    // CatgaOptions contains other options in addition to the version of the defaults.
    private static bool ReadsOtherOptions(SourceFile file, IdentifierNameSyntax name) =>
        name.Identifier.ValueText == "CatgaOptions" && !file.Text.Contains(".Defaults", StringComparison.Ordinal);

    // The route catalog registers the mediator, and the settings check reads all options classes.
    private static bool Registers(SourceFile file) => file.TopFolder == "DependencyInjection"
        || file.Name is "JobRegistrationExtensions" or "RouteCatalog" or "SettingsCheck";
}
