using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Naming;

/// <summary>Checks that the namespace of a file is the name of its project and its folders.</summary>
/// <remarks>A subfolder of the library can keep the namespace around it, so that moving a file renames no type.</remarks>
internal static class NamespaceRule
{
    internal static IEnumerable<RuleViolation> Check(IEnumerable<SourceFile> files) =>
        from file in files
        from declaration in file.Root.DescendantNodes().OfType<BaseNamespaceDeclarationSyntax>()
        let name = declaration.Name.ToString()
        where name != Expected(file) && !(file.IsIn("src") && IsAround(name, file))
        where !IsRegistration(file, name) && !IsForTheCompiler(name) && !IsUnderTest(file, declaration)
        select file.Wrong(declaration, $"namespace {name}", $"The project and the folder need {Expected(file)}");

    private static string Expected(SourceFile file) => string.Join('.', [RootOf(file), .. file.Folders]);

    private static bool IsAround(string name, SourceFile file) =>
        Enumerable.Range(0, file.Folders.Length).Any(depth => name == string.Join('.', [RootOf(file), .. file.Folders[..depth]]));

    // These projects share the namespaces of another one.
    private static string RootOf(SourceFile file) => file.Project switch
    {
        "Catga.Abstractions" or "Catga.Runtime" => "Catga",
        "Catga.Cluster.Etcd" => "Catga.Cluster.Database",
        var project => project,
    };

    // Registration methods are in namespaces that the user has already imported.
    private static bool IsRegistration(SourceFile file, string name) =>
        (file.TopFolder == "DependencyInjection" && name == RootOf(file))
        || (file.Name == "MessageReceiverRegistrationExtensions" && name == "Catga.Cluster") // As it was released.
        || (file.Project == "Catga.OpenTelemetry" && name is "OpenTelemetry.Trace" or "OpenTelemetry.Metrics");

    // The compiler looks for these types by their full names, and older frameworks do not have them.
    private static bool IsForTheCompiler(string name) => name is "System" or "System.Runtime.CompilerServices";

    // In a test, a namespace with braces is part of the tested code.
    private static bool IsUnderTest(SourceFile file, BaseNamespaceDeclarationSyntax declaration) =>
        file.IsIn("tests") && declaration is NamespaceDeclarationSyntax;
}
